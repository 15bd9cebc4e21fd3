import Foundation
import Testing

/// The repository as its tests see it.
enum Repository {
    struct File {
        let path: String
        let text: String

        /// The modules that the file imports.
        var imports: [String] {
            text.matches(
                of:
                    /(?m)^(?:@\w+\s+)*(?:public |package |internal )?import (?:struct |enum |class |func )?(\w+)/
            )
            .map { String($0.output.1) }
        }

        var lines: [Substring] {
            text.split(separator: "\n", omittingEmptySubsequences: false)
        }
    }

    struct Layer {
        let target: String
        let folder: String
        let imports: Set<String>
    }

    static let root = URL(filePath: #filePath)
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

    static func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
    }

    /// The table of layers in the manifest, in its order.
    static func layers() throws -> [Layer] {
        let table = try text("Package.swift").firstMatch(of: /(?s)let layers = \[\n(.*?)\n\]/)
        let row = /\s+Row\("(\w+)"(?:, in: "([^"]+)")?.*?(?:imports: "([^"]+)")?\),/
        var layers: [Layer] = []
        for line in try #require(table).output.1.split(separator: "\n") {
            let (_, target, folder, names) = try #require(line.wholeMatch(of: row)).output
            let imports = (names ?? "").split(separator: " ").flatMap { name in
                guard name.hasSuffix("/*") else { return [String(name)] }
                return layers.filter { "\($0.folder)/".hasPrefix("Sources/\(name.dropLast())") }
                    .map(\.target)
            }
            layers.append(
                Layer(
                    target: String(target), folder: "Sources/\(folder ?? target)",
                    imports: Set(imports)))
        }
        return layers
    }

    /// The sources of a layer, without those of layers inside its folder.
    static func sources(of layer: Layer) throws -> [File] {
        let inner = try layers().map(\.folder).filter { $0.hasPrefix("\(layer.folder)/") }
        return try swiftFiles(under: layer.folder).filter { file in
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
