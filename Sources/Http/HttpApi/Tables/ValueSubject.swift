import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import KeyedTables
import SchemaClient
import SchemaFormats
import Syscalls
import TableReading
import TableWriting

/// Registers versions of a table's value subject with the caller's permissions, and has the topic name the declared one.
struct ValueSubject {
    let name: String
    private let table: any WritableTable
    private let call: ApiCall

    /// The controller is asked again after this time, since a request to it may get lost.
    private static let retryMs: Int64 = 500

    init(of table: any WritableTable, _ call: ApiCall) throws {
        name = try table.supplier(of: .value).schemas.get().subject
        self.table = table
        self.call = call
    }

    /// Opens the table of a call's path for writing; if its schema lacks a column, it first registers one that has all.
    static func completedTable(for call: ApiCall) throws -> any WritableTable {
        let table: any WritableTable = try TableReader(for: call).forWriting()
        guard let versions = table.versions, !versions.lackedNames.isEmpty,
            !table.configuration.definition.isMirror, !call.settings.isReadOnly
        else { return table }
        let subject: ValueSubject = try ValueSubject(of: table, call)
        do { _ = try subject.register(versions.merged) } catch let error {
            guard case .refused(_, 409, _, let reason) = error else { throw error }
            let names: String = versions.lackedNames.prefix(20).joined(separator: ", ")
            throw ApiError(
                409,
                "no version of \(subject.name) has all columns of the table, and the registry refuses one with \(names): \(reason)",
                advice: error.isIncompatible
                    ? "Run `\(DefinitionCalls.command(freeing: subject.name))`, and write again."
                    : nil)
        }
        return try TableReader(for: call).forWriting()
    }

    /// Makes a schema the newest version; unless it `isChecked`, it need not be compatible with the others.
    func register(_ schema: TableSchema, isChecked: Bool = true) throws(RegistryError)
        -> RegisteredSchema
    {
        let registry: RegistryClient = RegistryClient(OwnRegistry(call))
        let newest: Int = table.versions?.newestNumber ?? 0
        let found: RegisteredSchema = try registry.add(
            schema.registered(), to: name, isChecked: isChecked)
        // The registry answers with an older version that has the same text, as it does when a change is undone.
        guard found.version ?? 0 < newest else { return found }
        return try registry.add(schema.registered(as: newest + 1), to: name, isChecked: isChecked)
    }

    /// Throws as ``register(_:isChecked:)`` would for a schema that is not compatible, and changes nothing.
    func check(_ schema: TableSchema) throws(RegistryError) -> RegisteredSchema {
        let reasons: [String] = try RegistryClient(OwnRegistry(call)).incompatibilities(
            of: schema.registered(), with: name, version: nil, normalize: false)
        guard !reasons.isEmpty else { return schema.registered() }
        throw .refused(
            address: "", status: 409, code: 409,
            message: "the schema is not compatible with \(name): \(reasons.joined(separator: "; "))"
        )
    }

    /// Makes a version the declared one, and waits until this broker knows; it returns false if another has followed `old`.
    ///
    /// The broker reports it as its own finding, because declaring columns needs only WRITE.
    static func declare(
        _ version: RegisteredSchema, after old: DeclaredVersion?, of id: Uuid,
        _ call: ApiCall
    ) throws -> Bool {
        guard call.broker.image.clusterVersion >= ImpliedValues.clusterLevel,
            let guid = version.guid
        else { return true }
        let new: DeclaredVersion = DeclaredVersion(guid: guid.text, after: old)
        var present: DeclaredVersion? = old
        var nextReport: Instant = .now()
        try call.awaitImage { image in
            present = image.topics[id]?.definition.declaredVersion
            if present == old, nextReport <= .now() {
                call.broker.report(.declaredVersion(new), of: id)
                nextReport = Instant.now().advanced(byMilliseconds: retryMs)
            }
            return present != old
        }
        return present == new
    }
}
