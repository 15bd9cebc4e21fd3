import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LakeColumns
import SchemaClient
import SchemaFormats
import Security
import TableReading
import TableWriting

/// ALTER TABLE, which turns columns into a topic's schemas and settings with the caller's permissions.
enum DefinitionCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("PATCH", "/topics/{topic}/table", query: ["topicId"]) { .json(try alter($0)) }
        ]
    }

    static func columns(_ name: String, in body: JSON) throws -> [DeclaredColumn] {
        if body[name]?.items?.isEmpty != true { _ = try BodyValue(body)[name].given?.items() }
        return try (body[name]?.items ?? []).map(DeclaredColumn.init)
    }

    /// Reads a list of names, which may be empty.
    static func names(_ name: String, in body: JSON) throws -> [String]? {
        body[name]?.items?.isEmpty == true
            ? [] : try BodyValue(body)[name].given?.items().map { try $0.name() }
    }

    static func command(freeing subject: String) -> String {
        "strom schema config \(subject) --compatibility none"
    }

    /// Changes columns and settings; if one of the two is refused, neither happens.
    private static func alter(_ call: ApiCall) throws -> JSON {
        let topic: String = try call.subject()
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object([
            "add", "modify", "drop", "index", "configs",
        ])
        let table: any WritableTable = try TableReader(for: call).forWriting()
        var alteration: TableAlteration = try TableAlteration(of: table)
        for column in try columns("modify", in: json) { try alteration.modify(column) }
        for column in try columns("add", in: json) { try alteration.add(column) }
        for name in try names("drop", in: json) ?? [] { try alteration.drop(name) }
        var changes: [(key: String, value: String?)] = try (body["configs"].given?.entries() ?? [])
            .map {
                (key: $0, value: try $1.unlessNull?.text())
            }
        if let index = try names("index", in: json),
            !changes.contains(where: { $0.key == "strom.index" })
        {
            let implied: String = ImpliedValues.name(
                for: "strom.index", at: call.broker.image.clusterVersion)
            changes.append((implied, try alteration.indexSetting(for: index)))
            if implied != "strom.index" { changes.append(("strom.index", nil)) }
        }
        func applySettings(onlyValidating: Bool) throws {
            guard !changes.isEmpty else { return }
            try ApiError.failing(with: 400) {
                try SettingChanges(changes, of: .topic(topic), checkedBy: call.client).apply(
                    onlyValidating: onlyValidating)
            }
        }
        if let schema = alteration.newSchema {
            // A version of a schema cannot be taken back, since a producer may use it at once.
            try applySettings(onlyValidating: true)
            let subject: String = RecordPart.value.subject(of: topic)
            do throws(RegistryError) {
                _ = try RegistryClient(OwnRegistry(call)).register(
                    schema, under: subject, normalize: false)
            } catch {
                guard case .refused(_, 409, _, let message) = error, table.modes.value == .latest
                else { throw error }
                throw ApiError(
                    409, message,
                    advice:
                        "No producer relies on the schema of plain JSON, so run `\(command(freeing: subject))`."
                )
            }
        }
        try applySettings(onlyValidating: false)
        return .object([("topic", .string(topic))])
    }
}
