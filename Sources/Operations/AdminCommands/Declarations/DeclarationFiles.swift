internal import ArgumentParser
import Commands
import KafkaClient
import Security
import Syscalls

/// The files of `strom diff` and `strom apply`.
struct DeclarationFiles: ParsableArguments {
    @Argument(
        help: ArgumentHelp(
            "Files in YAML or JSON, or folders of them; - is standard input.", valueName: "file"))
    var files: [FilePath]

    /// Reads them, and refuses those that contradict each other or reach beyond their scope.
    ///
    /// The files without a scope become one declaration, which owns all that no other does.
    func read() throws -> [Declaration] {
        let all: [Declaration] = try files.flatMap(Self.contents).map {
            try Declaration(DocumentValue.read($0))
        }
        let scopes: [Scope] = all.compactMap(\.scope)
        for (index, scope) in scopes.enumerated() {
            for other in scopes[..<index] {
                guard let shared = scope.overlap(with: other) else { continue }
                throw scope.source.failure(
                    "this scope and that in \(other.source.place()) both own \(shared)")
            }
        }
        let unscoped: [Declaration] = all.filter { $0.scope == nil }
        var rest: Declaration = unscoped.reduce(into: Declaration()) { $0.add($1) }
        rest.otherScopes = scopes
        let result: [Declaration] =
            all.filter { $0.scope != nil } + (unscoped.isEmpty ? [] : [rest])
        for declaration in result { try declaration.checkEntries() }
        // What one file excludes is safe from all.
        return result.map { declaration in
            var spared: Declaration = declaration
            spared.excluded = all.flatMap(\.excluded)
            return spared
        }
    }

    /// A file itself, or those in a folder and below it, without hidden ones.
    private static func contents(of path: FilePath) throws -> [FilePath] {
        let name: String = String(decoding: path.bytes, as: UTF8.self)
        guard (try? FileSystem.isDirectory(name)) == true else { return [path] }
        let found: [FilePath] = try contents(ofFolder: name)
        guard found.isEmpty else { return found }
        throw Failure("the folder \(path.text) has no file that ends in .yaml, .yml or .json")
    }

    private static func contents(ofFolder folder: String) throws -> [FilePath] {
        let entries: [(name: String, isDirectory: Bool)]
        do { entries = try FileSystem.list(folder) } catch {
            throw Failure("cannot read the folder \(folder): \(error)")
        }
        return try entries.filter { !$0.name.hasPrefix(".") }.sorted { $0.name < $1.name }.flatMap {
            name, isDirectory -> [FilePath] in
            let path: String = folder.hasSuffix("/") ? folder + name : "\(folder)/\(name)"
            guard !isDirectory else { return try contents(ofFolder: path) }
            guard [".yaml", ".yml", ".json"].contains(where: name.lowercased().hasSuffix) else {
                return []
            }
            return FilePath(bytes: Array(path.utf8)).map { [$0] } ?? []
        }
    }
}

extension Declaration {
    fileprivate mutating func add(_ other: Declaration) {
        func joined<Entry>(_ own: [Entry]?, _ more: [Entry]?) -> [Entry]? {
            more.map { (own ?? []) + $0 } ?? own
        }
        topics = joined(topics, other.topics)
        quotas = joined(quotas, other.quotas)
        // Two entries for the same ACL or user do not contradict each other.
        let known: Set<Acl> = Set((acls ?? []).map(\.acl))
        acls = joined(acls, other.acls?.filter { !known.contains($0.acl) })
        let names: Set<String> = Set((users ?? []).map(\.name))
        users = joined(users, other.users?.filter { !names.contains($0.name) })
    }

    /// Throws for an entry that it does not own, or that another file has too.
    fileprivate func checkEntries() throws {
        var entries: [(thing: Scope.Thing, name: String, source: DocumentValue?)] = []
        entries += (topics ?? []).map { (.topic($0.name), "topic \($0.name)", $0.source) }
        entries += (acls ?? []).map { (.acl($0), "\($0)", $1) }
        entries += (quotas ?? []).map { (.quota($0.entity), "the quota of \($0.entityName)", $1) }
        entries += (users ?? []).map { (.user($0), "user \($0)", $1) }
        var seen: [[UInt8]: DocumentValue] = [:]
        for case (let thing, let name, let source?) in entries {
            if let other = otherScopes.first(where: { $0.owns(thing) }) {
                throw source.failure("\(name) belongs to the scope in \(other.source.place())")
            }
            guard owns(thing) else {
                throw source.failure(
                    "\(name) is outside the scope of this file",
                    advice: "Widen the scope, or move the entry to the file that owns it.")
            }
            if let first = seen.updateValue(source, forKey: Array(name.utf8)) {
                throw source.failure("\(name) is also in \(first.place())")
            }
        }
    }
}
