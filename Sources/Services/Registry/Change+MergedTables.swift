import ClusterMetadata
import Configuration
import Encoding
import MergeEngines
import SchemaClient
import SchemaCore
import SchemaRegistry

extension Change {
    /// Refuses the registration of a version after which a merged table could not merge some changes.
    ///
    /// `registry` is the state before the decision. An import is not checked, because its versions come in any order.
    func refusal(of decision: Registry.Decision, by image: MetadataImage, _ registry: Registry)
        -> RegistryResponse?
    {
        let path: [String] = request.segments
        guard request.method == "POST", path.count == 3, path[0] == "subjects",
            path[1].hasSuffix("-value"),
            case let name = String(path[1].dropLast("-value".count)),
            let table = image.topics[name]?.definition, table.checksChanges,
            JSON(reading: request.body)?["id"]?.integer ?? -1 < 0,
            let rule = MergeRule(of: name, table, .topicName)
        else { return nil }
        var trial: Registry = registry
        for record in decision.batches.joined() { _ = trial.apply(record, at: .max) }
        rule.use(RecordSchemas(SchemaCache()) { [trial] in $0(trial) })
        guard let conflict = rule.conflict else { return nil }
        return RegistryResponse(
            error: 409,
            "The merged table \(name) could not merge all changes with this schema: \(conflict.error)."
                + (conflict.combinedSchema.map { " Register this one first: \($0)" } ?? ""))
    }
}
