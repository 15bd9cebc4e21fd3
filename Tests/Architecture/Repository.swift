import Foundation
import Testing

/// The repository as its tests see it.
enum Repository {
    struct File {
        let path: String
        let text: String

        var lines: [Substring] {
            text.split(separator: "\n", omittingEmptySubsequences: false)
        }

        /// The modules that the file imports.
        var imports: [String] {
            let statement =
                /(?:@\w+\s+)*(?:public |package |internal )?import (?:struct |enum |class |func )?(\w+)/
            return lines.filter { $0.has("import ") }.compactMap { $0.prefixMatch(of: statement) }
                .map { String($0.output.1) }
        }
    }

    /// A row of the table in `Package.swift`.
    struct Target {
        enum Kind: Substring {
            case c, system, library, program, support, tests
        }

        let kind: Kind
        let name: String
        let folder: String
        let imports: Set<String>
    }

    static let root = URL(filePath: #filePath)
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

    static func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
    }

    /// The table of targets in the manifest, in its order.
    static func targets() throws -> [Target] {
        let table = try text("Package.swift").firstMatch(
            of: /(?s)let table: \[Row\] = \[\n(.*?)\n\]/)
        let row = /\s+\.(\w+)\("(\w+)"(?:, in: "([^"]+)")?.*/
        var targets: [Target] = []
        for line in try #require(table).output.1.split(separator: "\n")
        where !line.hasPrefix("    //") {
            let (_, kindName, name, path) = try #require(line.wholeMatch(of: row)).output
            let kind = try #require(Target.Kind(rawValue: kindName))
            let names = line.firstMatch(of: /imports: "([^"]+)"/)?.output.1 ?? ""
            let imports = names.split(separator: " ").flatMap { name in
                guard name.hasSuffix("/*") else { return [String(name)] }
                return targets.filter { "\($0.folder)/".hasPrefix("Sources/\(name.dropLast())") }
                    .map(\.name)
            }
            let folder =
                switch kind {
                case .system: "Sources/System/\(name)"
                case .library: "Sources/\(path ?? "")"
                case .support, .tests: "Tests/\(path ?? "")"
                case .c, .program: String(path ?? "")
                }
            targets.append(
                Target(kind: kind, name: String(name), folder: folder, imports: Set(imports)))
        }
        return targets
    }

    /// The Swift files of a target, without those of targets inside its folder.
    static func sources(of target: Target, among targets: [Target]) throws -> [File] {
        let inner = targets.map(\.folder).filter { $0.hasPrefix("\(target.folder)/") }
        return try swiftFiles(under: target.folder).filter { file in
            !inner.contains { file.path.hasPrefix("\($0)/") }
        }
    }

    static func swiftFiles(under folder: String) throws -> [File] {
        let base = root.appending(path: folder)
        let paths = FileManager.default.enumerator(atPath: base.path)?.compactMap { $0 as? String }
        return try (paths ?? []).sorted().filter { $0.hasSuffix(".swift") }.map { path in
            let text = try String(contentsOf: base.appending(path: path), encoding: .utf8)
            return File(path: "\(folder)/\(path)", text: text)
        }
    }

    /// The pages of the manual, and those at the top.
    static func pages() throws -> [String] {
        let docs = root.appending(path: "docs").path
        let names = try FileManager.default.subpathsOfDirectory(atPath: docs)
        return names.filter { $0.hasSuffix(".md") }.map { "docs/\($0)" }.sorted()
            + ["README.md", "CHANGELOG.md", "CONTRIBUTING.md"]
    }

    /// The folders directly under `folder`.
    static func folders(under folder: String) throws -> [String] {
        let base = root.appending(path: folder)
        return try FileManager.default
            .contentsOfDirectory(at: base, includingPropertiesForKeys: [.isDirectoryKey])
            .filter { try $0.resourceValues(forKeys: [.isDirectoryKey]).isDirectory == true }
            .map(\.lastPathComponent)
    }
}

extension StringProtocol {
    /// Searches the bytes, which is many times faster than `contains` or a regular expression.
    func has(_ part: String) -> Bool { unsafe strstr(String(self), part) != nil }
}
