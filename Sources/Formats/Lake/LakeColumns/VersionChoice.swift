import Avro
import Fields
import SchemaCore

/// Chooses the version of a subject for payloads that name none, in the mode `latest`.
///
/// Protobuf and JSON name their fields, so the newest version reads them. Avro can only be read by the writer's schema.
/// The best guess is the version that was the newest at the record's time. Producers are upgraded earlier or later than
/// that, so a payload that does not fit it exactly gets the newest version that it fits.
package final class VersionChoice {
    /// Why the subject has no version.
    private(set) var problem: DataError?
    /// The id of an older version that the last payload also fits, and that would give its fields other values.
    private(set) var rivalID: Int32?
    private let supplier: any TableSupplier
    private let compile: (Route) throws -> Plan?
    /// The newest comes first.
    private var versions: [(route: Route, timestamp: Int64, check: Plan?)] = []
    /// For each version that was chosen, the older ones that read the same bytes differently.
    private var rivals: [Int: [Int]] = [:]
    private var scratch: Cells = Cells(fields: [])

    init(_ supplier: any TableSupplier, compile: @escaping (Route) throws -> Plan?) {
        self.supplier = supplier
        self.compile = compile
    }

    /// Creates a choice that only tells ids; it throws what the supplier throws.
    package convenience init(among supplier: any TableSupplier) throws {
        self.init(supplier) { _ in nil }
        try load()
    }

    /// About its memory; a parsed schema takes about as much as its check.
    var byteCount: Int {
        versions.reduce(0) {
            $0 + 1024 + 2 * ($1.check?.byteCount ?? 0) + ($1.route.plan?.byteCount ?? 0)
        }
    }

    /// Returns the compiled route of a payload; nil if there is a ``problem``.
    func route(of payload: RawSpan, at timestamp: Int64) throws -> Route? {
        if versions.isEmpty, problem == nil { try load() }
        guard !versions.isEmpty else { return nil }
        let chosen: Int = choose(for: payload, at: timestamp)
        let route = versions[chosen].route
        rivalID = nil
        for older in rivals(of: chosen) where rivalID == nil && fits(payload, older) {
            rivalID = versions[older].route.id
        }
        guard route.plan == nil, route.error == nil else { return route }
        do { route.plan = try compile(route) } catch let error as SchemaError {
            route.error = DataError(error.description)
        }
        return route
    }

    /// The id of the loaded version that reads a payload.
    package func id(of payload: RawSpan, at timestamp: Int64) -> Int32? {
        versions.isEmpty ? nil : versions[choose(for: payload, at: timestamp)].route.id
    }

    /// Loads the subject's versions; those among `others` that the subject lacks are added as the last choices.
    func load(adding others: [SubjectVersion] = []) throws {
        var all: [SubjectVersion] = []
        do { all = try supplier.versions() } catch let error as SchemaError {
            problem = DataError(error.description)
        }
        all = others.filter { other in !all.contains { $0.id == other.id } } + all
        let isAvro: Bool = all.last?.schema is AvroSchema
        let usable = isAvro ? all.filter { $0.schema is AvroSchema } : Array(all.suffix(1))
        versions = usable.reversed().map {
            (Route($0.schema, id: $0.id), $0.timestamp, try? Plan(checking: $0.schema))
        }
    }

    private func choose(for payload: RawSpan, at timestamp: Int64) -> Int {
        let chosen = versions.firstIndex { $0.timestamp <= timestamp } ?? 0
        guard versions.count > 1, !fits(payload, chosen) else { return chosen }
        for other in versions.indices where fits(payload, other) { return other }
        return chosen
    }

    private func rivals(of chosen: Int) -> [Int] {
        if let known = rivals[chosen] { return known }
        let found: [Int] = versions.indices.dropFirst(chosen + 1).filter { older in
            guard let own = versions[chosen].route.schema as? AvroSchema,
                let other = versions[older].route.schema as? AvroSchema
            else { return false }
            var seen: Set<[Int]> = []
            return !own.reads(own.root, like: other.root, of: other, &seen)
        }
        rivals[chosen] = found
        return found
    }

    private func fits(_ payload: RawSpan, _ version: Int) -> Bool {
        (try? versions[version].check?.fill(payload, &scratch)) != nil
    }
}

extension AvroSchema {
    /// Whether a type gives the same values as one of an older schema, for all bytes that both can read.
    fileprivate func reads(
        _ own: Int, like other: Int, of older: AvroSchema, _ seen: inout Set<[Int]>
    )
        -> Bool
    {
        guard seen.insert([own, other]).inserted else { return true }
        let new: AvroType = types[own]
        let old: AvroType = older.types[other]
        guard new.kind == old.kind || Set([new.kind, old.kind]) == [.int, .long],
            new.logical == old.logical, zip(new.symbols, old.symbols).allSatisfy({ $0 == $1 }),
            zip(new.fields, old.fields).allSatisfy({ ([$0.name] + $0.aliases).contains($1.name) })
        else { return false }
        return zip(new.parts + new.fields.map(\.type), old.parts + old.fields.map(\.type))
            .allSatisfy { reads($0, like: $1, of: older, &seen) }
    }
}
