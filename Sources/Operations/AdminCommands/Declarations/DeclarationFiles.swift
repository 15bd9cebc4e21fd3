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

    @OptionGroup var registry: RegistryOption

    /// Reads them, and refuses those that contradict each other or reach beyond their scope.
    ///
    /// The files without a scope become one declaration, which owns all that no other does.
    func read() throws -> [Declaration] {
        let all: [Declaration] = try Self.declarations(in: files.flatMap(Self.contents))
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

    /// Reads the files, apart from those that another names as a schema.
    private static func declarations(in paths: [FilePath]) throws -> [Declaration] {
        func real(_ path: FilePath) -> String? {
            try? FileSystem.realPath(String(decoding: path.bytes, as: UTF8.self))
        }
        let results: [Result<Declaration, any Error>] = paths.map { path in
            let name: String = String(decoding: path.bytes, as: UTF8.self)
            let folder: String = FileSystem.parent(of: FileSystem.absolutePath(name))
            return Result { try Declaration(DocumentValue.read(path), in: folder) }
        }
        let schemas: Set<String> = Set(
            results.flatMap { (try? $0.get())?.schemas ?? [] }.compactMap { $0.file.flatMap(real) })
        return try zip(paths, results).filter { real($0.0).map(schemas.contains) != true }.map {
            try $1.get()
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
        users = joined(users, other.users)
        groups = joined(groups, other.groups)
        brokers = joined(brokers, other.brokers)
        schemas = joined(schemas, other.schemas)
        // Two entries for the same ACL do not contradict each other.
        let known: Set<Acl> = Set((acls ?? []).map(\.acl))
        acls = joined(acls, other.acls?.filter { !known.contains($0.acl) })
    }

    /// Throws for an entry that it does not own, or that another file has too.
    fileprivate func checkEntries() throws {
        var entries: [(thing: Scope.Thing, name: String, source: DocumentValue?)] = []
        entries += (topics ?? []).map { (.topic($0.name), "topic \($0.name)", $0.source) }
        entries += (acls ?? []).map { (.acl($0), "\($0)", $1) }
        entries += (quotas ?? []).map { (.quota($0.entity), "the quota of \($0.entityName)", $1) }
        entries += (users ?? []).map { (.user($0.name), "user \($0.name)", $0.source) }
        entries += (groups ?? []).map { (.group($0.group), "group \($0.group)", $0.source) }
        entries += (brokers ?? []).map { (.cluster, "the section brokers", $0.source) }
        for (index, entry) in (schemas ?? []).enumerated() {
            let subject: String = entry.subject ?? "all subjects"
            // A subject can have many versions, but only one level.
            let name: String =
                entry.compatibility == nil
                ? "schema \(index + 1), of \(subject)," : "the compatibility of \(subject)"
            entries.append((entry.subject.map { .topic($0) } ?? .cluster, name, entry.source))
        }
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
