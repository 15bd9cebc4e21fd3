import Configuration
import Encoding
import HttpClient
import Iceberg
import ObjectStorage
import ServiceToolkit
import Syscalls

/// Asks the REST catalog of `strom.lake.catalog` about tables; its calls block.
///
/// A table's name begins with the levels of its namespace, separated by dots.
final class CatalogClient: Sendable {
    private let settings: CatalogConfiguration
    private let signer: ServiceSigner?
    private let session: Lock<CatalogSession?> = Lock(nil)

    /// Creates a client that signs its requests with the keys of `store`, if the settings ask for that.
    init(_ settings: CatalogConfiguration, store: any ObjectStore) {
        self.settings = settings
        signer = settings.signing.flatMap {
            ServiceSigner(keysOf: store, service: $0.service, region: $0.region)
        }
    }

    /// The namespace of new tables.
    var namespace: String { settings.namespace.joined(separator: ".") }

    /// The catalog's `LoadTableResult`; nil if it has no such table.
    func load(_ name: String) throws(LakeError) -> JSON? {
        let reply = try ask(about: name)
        return reply.status == 404 ? nil : try reply.json(for: "load the table \(name)")
    }

    /// Creates a table, and its namespace if that is missing; it returns what ``load(_:)`` would.
    ///
    /// `empty` makes the table for a location. That is left to the catalog, unless it refuses with the status 400.
    func create(_ name: String, orAt location: String, _ empty: (String) -> TableMetadata)
        throws(LakeError) -> JSON
    {
        let (levels, table) = parts(of: name)
        if try ask(nil, at: { $0.path(of: levels) }).status == 404 {
            for count in 1...levels.count {
                let namespace = JSON.array(levels.prefix(count).map(JSON.string))
                let reply = try ask(.object([("namespace", namespace)])) { _ in "namespaces" }
                // A parent may exist although this user could not have created it.
                if reply.status == 409 || reply.status == 403 && count < levels.count { continue }
                _ = try reply.json(for: "create the namespace")
            }
        }
        func create(at location: String) throws(LakeError) -> HttpReply {
            let request = RestCommit.creation(of: empty(location), named: table)
            return try ask(request) { $0.path(of: levels) + "/tables" }
        }
        var reply = try create(at: "")
        if reply.status == 400 { reply = try create(at: location) }
        return try reply.json(for: "create the table \(name)")
    }

    /// Renames a table; false if the catalog cannot do that, or does not allow it.
    func rename(_ name: String, to new: String) throws(LakeError) -> Bool {
        let members: [(String, JSON)] = [("source", name), ("destination", new)].map { role, name in
            let (levels, table) = parts(of: name)
            let namespace = JSON.array(levels.map(JSON.string))
            return (role, .object([("namespace", namespace), ("name", .string(table))]))
        }
        let reply = try ask(.object(members)) { _ in "tables/rename" }
        if [400, 403, 404, 405, 406, 409, 501].contains(reply.status) { return false }
        if reply.status >= 300 { _ = try reply.json(for: "rename the table \(name)") }
        return true
    }

    /// Sends a commit; an error says whether the commit may count all the same.
    func commit(_ name: String, _ request: JSON) throws(LakeError) {
        var status = 0
        do throws(LakeError) {
            let reply = try ask(about: name, request)
            status = reply.status
            _ = try reply.json(for: "commit to the table \(name)")
        } catch {
            var fault = error
            fault.cause.mayHaveCommitted = !Self.refusals.contains(status)
            throw fault
        }
    }

    /// The statuses after which a commit does not count.
    ///
    /// A conflict (409) can be one with the commit itself, which a proxy has sent twice. Polaris answers 408 and 503 to
    /// failures at any step. After 429 the same commit is worth sending again.
    private static let refusals: [Int] = [400, 401, 403, 404, 405, 406, 413, 419, 422]

    // MARK: Requests

    private func parts(of name: String) -> (levels: [String], table: String) {
        var levels = name.split(separator: ".").map(String.init)
        let table = levels.popLast() ?? ""
        return (levels.isEmpty ? settings.namespace : levels, table)
    }

    private func ask(about name: String, _ body: JSON? = nil) throws(LakeError) -> HttpReply {
        let (levels, table) = parts(of: name)
        return try ask(body) { $0.path(of: levels) + "/tables/" + table.percentEncoded }
    }

    /// Sends a request, and once more after a new login if it is refused; a new token may also have new permissions.
    private func ask(_ body: JSON?, at path: (CatalogSession) -> String) throws(LakeError)
        -> HttpReply
    {
        if let known = session.withLock({ $0 }) {
            let reply = try known.send(path(known), body)
            guard [401, 403, 419].contains(reply.status) else { return reply }
        }
        let new = try CatalogSession(settings, signer)
        session.withLock { $0 = new }
        return try new.send(path(new), body)
    }
}
