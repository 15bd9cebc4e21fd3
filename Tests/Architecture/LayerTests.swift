import Foundation
import Testing

/// The shape of the code base, told as tests.
@Suite struct LayerTests {
    /// The modules of the toolchain, and the targets that may import each.
    static let outside: [String: Set<String>] = [
        "Glibc": ["Syscalls"], "Synchronization": ["Syscalls", "EventLoop", "Telemetry"],
    ]

    @Test func `a library or program imports only what its row names`() throws {
        let targets = try Repository.targets()
        for target in targets where target.kind == .library || target.kind == .program {
            let files = try Repository.sources(of: target, among: targets)
            #expect(!files.isEmpty, "\(target.name) has no sources")
            for file in files {
                for module in file.imports where !target.imports.contains(module) {
                    #expect(mayImport(target.name, module), "\(file.path) imports \(module)")
                }
            }
        }
    }

    @Test func `each folder of Sources has the name of its module`() throws {
        for target in try Repository.targets() where target.folder.hasPrefix("Sources/") {
            #expect(target.folder.hasSuffix("/\(target.name)"))
        }
    }

    @Test func `a target imports only rows that precede it`() throws {
        var earlier: Set = ["Logging", "ArgumentParser"]
        for target in try Repository.targets() {
            #expect(target.imports.subtracting(earlier) == [], "in the row of \(target.name)")
            earlier.insert(target.name)
        }
    }

    @Test(arguments: [
        ("Services", ["Operations"]), ("Tables", ["Services", "Operations", "Http"]),
    ])
    func `a folder imports nothing of those above it`(folder: String, above: [String]) throws {
        let targets = try Repository.targets()
        let higher = targets.filter { target in
            above.contains { target.folder.hasPrefix("Sources/\($0)/") }
        }
        let own = targets.filter { $0.folder.hasPrefix("Sources/\(folder)/") }
        #expect(!own.isEmpty)
        for target in own {
            #expect(target.imports.intersection(higher.map(\.name)) == [], "\(target.name)")
        }
    }

    @Test(arguments: ["ApiCall", "ApiError", "HttpAnswer", "RouteRequest"])
    func `the code of tables names no type of HTTP`(name: String) throws {
        let files = try Repository.swiftFiles(under: "Sources/Tables")
        #expect(files.filter { $0.text.has(name) }.map(\.path) == [])
    }

    @Test func `each package of others has its few users`() throws {
        let targets = try Repository.targets()
        func users(_ module: String) -> [String] {
            targets.filter { $0.imports.contains(module) }.map(\.name)
        }
        #expect(users("Logging") == ["Telemetry"])
        #expect(
            users("ArgumentParser") == ["Commands", "AdminCommands", "MirrorCommands", "strom"])
    }

    @Test func `threads start only in a thread group`() throws {
        let files = try Repository.swiftFiles(under: "Sources")
        #expect(
            files.filter { $0.text.has("Thread.start(") }.map(\.path)
                == ["Sources/Base/Scheduling/ThreadGroup.swift"])
    }

    @Test(arguments: ["Cluster/ClusterReplication", "Cluster/ClusterController", "KafkaGateway"])
    func `only a backing asks whether a partition is diskless`(folder: String) throws {
        let asking = try Repository.swiftFiles(under: "Sources/\(folder)").filter { file in
            !file.path.contains("/Diskless/") && !file.path.hasSuffix("Backing.swift")
                && ["isDiskless", ".diskless ", ".diskless?", ".wal ", ".wal?", "let wal"]
                    .contains { file.text.has($0) }
        }
        #expect(asking.map(\.path) == [])
    }

    /// The release build leaves out `hypotf`, which would need glibc 2.35.
    @Test func `no code calls hypot`() throws {
        let files = try Repository.swiftFiles(under: "Sources")
        #expect(files.filter { $0.text.has("hypot") }.map(\.path) == [])
    }

    @Test func `every test file stands where its source stands`() throws {
        let files =
            try Repository.swiftFiles(under: "Sources") + Repository.swiftFiles(under: "Tools")
        let sources = Set(files.map { $0.path.trimmingPrefix("Sources/") })
        let others = ["Architecture/", "Simulation/", "Cluster/Raft/Paper/"]
        for test in try Repository.swiftFiles(under: "Tests")
        where test.path.hasSuffix("Tests.swift") {
            let path = test.path.trimmingPrefix("Tests/")
            guard !others.contains(where: path.hasPrefix) else { continue }
            let source = path.replacing("Tests.swift", with: ".swift")
            #expect(sources.contains(source), "\(test.path) mirrors no source")
        }
    }

    @Test func `every API of the table has its test file`() throws {
        let table = try ["ApiTable+Answered", "ServiceApis/ApiTable+Services"]
            .map { try Repository.text("Sources/KafkaGateway/\($0).swift") }.joined()
        let apis = table.matches(of: /Row\(\s*(\w+)\.self,/).map { String($0.output.1) }
        #expect(!apis.isEmpty)
        let tests = try Repository.swiftFiles(under: "Tests/KafkaGateway").map(\.path)
        for api in apis {
            #expect(tests.contains { $0.hasSuffix("/\(api)Tests.swift") }, "\(api) has no test")
        }
    }

    @Test func `types and functions that other targets see are documented`() throws {
        let declaration =
            /^\s*(?:@\w+(?:\([^)]*\))? )*package (?:final |static |mutating |consuming |borrowing )*(?:struct|enum|class|protocol|func (?!==|<|hash)(\w+))/
        let required = try requirements()
        var bare: [String] = []
        let targets = try Repository.targets()
        for target in targets where target.kind == .library {
            for file in try Repository.sources(of: target, among: targets)
            where !file.path.contains("/Messages/") {
                let lines = file.lines
                for (number, line) in lines.enumerated() where line.has("package ") {
                    guard let found = line.prefixMatch(of: declaration),
                        !required.contains(found.output.1.map(String.init) ?? ""),
                        !isDocumented(lines, number)
                    else { continue }
                    bare.append("\(file.path):\(number + 1) \(line.drop { $0 == " " })")
                }
            }
        }
        #expect(bare.isEmpty, "\(bare.joined(separator: "\n"))")
    }

    /// The functions that protocols ask for: what each does is told there.
    private func requirements() throws -> Set<String> {
        let body = /(?ms)^(?:package )?protocol \w+.*?^}/
        let asked = /func (\w+)/
        var names: Set<String> = []
        for file in try Repository.swiftFiles(under: "Sources") where file.text.has("protocol ") {
            for found in file.text.matches(of: body) {
                names.formUnion(found.output.matches(of: asked).map { String($0.output.1) })
            }
        }
        return names
    }

    private func mayImport(_ target: String, _ module: String) -> Bool {
        Self.outside[module]?.contains(target) ?? false
    }

    /// Whether a doc comment stands above the declaration, or above the run of declarations that it ends.
    private func isDocumented(_ lines: [Substring], _ number: Int) -> Bool {
        for above in lines[..<number].reversed() {
            let text = above.drop { $0 == " " }
            if text.hasPrefix("///") { return true }
            if text.hasPrefix("@") || text.hasPrefix("package ") { continue }
            return false
        }
        return false
    }
}
