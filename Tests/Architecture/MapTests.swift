import Foundation
import Testing

/// The maps that readers are given, compared with the land.
@Suite struct MapTests {
    @Test func `each folder under Sources has its line in the map, and each line its folder`()
        throws
    {
        let map = try Repository.text("docs/internals/architecture.md")
        let told = Set(map.matches(of: /(?m)^\| `Sources\/(\w+)` \|/).map { String($0.output.1) })
        #expect(told == Set(try Repository.folders(under: "Sources")))
    }

    @Test func `every page under docs is in the reading list`() throws {
        let list = try Repository.text("docs/README.md")
        let pages = FileManager.default.enumerator(
            atPath: Repository.root.appending(path: "docs").path)
        for case let page as String in pages ?? .init()
        where page.hasSuffix(".md") && page != "README.md" {
            #expect(list.contains("(\(page))"), "docs/\(page) is not in docs/README.md")
        }
    }

    @Test func `every Swift file that a page names is there`() throws {
        let files = ["Sources", "Tests", "Tools", "benchmarks", "scripts"].flatMap { folder in
            (try? Repository.swiftFiles(under: folder).map(\.path)) ?? []
        }
        let names = Set(
            files.flatMap { [$0, $0.split(separator: "/").last.map(String.init) ?? $0] })
        for page in try Repository.pages() {
            for name in try Repository.text(page).matches(of: /[\w\/+-]+\.swift\b/) {
                let name = String(name.output)
                #expect(names.contains(name), "\(page) names \(name)")
            }
        }
    }

    @Test func `every make target that a page names is there`() throws {
        let makefile = try Repository.text("Makefile")
        for page in ["README.md", "docs/internals/testing.md", "docs/internals/style.md"] {
            for target in try Repository.text(page).matches(of: /`make ([a-z-]+)/) {
                #expect(
                    makefile.contains("\n\(target.output.1):"), "\(page): make \(target.output.1)")
            }
        }
    }

    @Test func `the man page is what the commands say`() throws {
        let built = URL(filePath: CommandLine.arguments[0]).deletingLastPathComponent()
        let render = Process()
        render.executableURL = Repository.root.appending(path: "scripts/man-page")
        render.arguments = [built.appending(path: "strom").path]
        let output = Pipe()
        render.standardOutput = output
        try render.run()
        let bytes = output.fileHandleForReading.readDataToEndOfFile()
        let page = String(decoding: bytes, as: UTF8.self)
        render.waitUntilExit()
        try #require(render.terminationStatus == 0)
        if ProcessInfo.processInfo.environment["RENDER_DOCS"] == "1" {
            let place = Repository.root.appending(path: "docs/reference/strom.1")
            try page.write(to: place, atomically: true, encoding: .utf8)
        }
        #expect(try Repository.text("docs/reference/strom.1") == page, "`make docs` renders it")
    }
}
