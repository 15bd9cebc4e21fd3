import ClusterMetadata
import Configuration
import Encoding
import Fields
import MergeEngines
import SchemaClient
import SchemaCore
import SchemaRegistry

/// The subject of a merged table's values, which takes no version after which the table could not merge some changes.
struct MergedSubject: Sendable {
    private let table: String
    private let definition: TopicDefinition
    private let request: RegistryRequest

    /// Nil unless the request registers a version of such a subject, or asks whether one is compatible.
    ///
    /// An import is not checked, because its versions come in any order.
    init?(of request: RegistryRequest, in image: MetadataImage) {
        guard request.method == "POST", !image.derivedTopics.isEmpty,
            case let path = Array(request.segments.drop { $0 == "compatibility" }),
            path.count >= 3, path[0] == "subjects", path[1].hasSuffix("-value"),
            case let table = String(path[1].dropLast("-value".count)),
            let definition = image.topics[table]?.definition,
            definition.checksChanges(atLevel: image.clusterVersion),
            JSON(reading: request.body)?["id"]?.integer ?? -1 < 0
        else { return nil }
        self.table = table
        self.definition = definition
        self.request = request
    }

    /// Says why the version must not be registered; nil if it may be, or if the registry itself refuses it.
    func objection(in registry: Registry) -> String? {
        guard let conflict = trial(of: request.body, in: registry)?.conflict else { return nil }
        let sentence: String =
            "The merged table \(table) could not merge all changes with this schema: \(conflict.error)."
        guard let combined = conflict.combinedSchema,
            let body = JSON(reading: request.body)?.setting("schema", to: .string(combined)),
            let rule = trial(of: Array(body.text.utf8), in: registry), rule.conflict == nil
        else { return sentence }
        return "\(sentence) Register this one first: \(combined)"
    }

    /// Corrects the registry's answer that the version is compatible.
    func amending(_ answer: RegistryResponse, by registry: Registry) -> RegistryResponse {
        guard var json = JSON(reading: answer.body), json["is_compatible"]?.boolean == true,
            let objection = objection(in: registry)
        else { return answer }
        json = json.setting("is_compatible", to: .bool(false))
        if json["messages"] != nil {
            json = json.setting("messages", to: .array([.string(objection)]))
        }
        return RegistryResponse(status: answer.status, body: Array(json.text.utf8))
    }

    /// Returns the table's rule as it would be after a registration; nil if that would add no version.
    private func trial(of body: [UInt8], in registry: Registry) -> MergeRule? {
        var trial: Registry = registry
        let registration: RegistryRequest = RegistryRequest(
            method: "POST", segments: ["subjects", "\(table)-value", "versions"],
            query: request.query, body: body)
        let decision: Registry.Decision = trial.decide(registration) { _ in true }
        guard !decision.batches.isEmpty else { return nil }
        for record in decision.batches.joined() { _ = trial.apply(record, at: .max) }
        let rule: MergeRule? = MergeRule(of: table, definition, .topicName)
        rule?.use(RecordSchemas(SchemaCache()) { [trial] in $0(trial) })
        return rule
    }
}
