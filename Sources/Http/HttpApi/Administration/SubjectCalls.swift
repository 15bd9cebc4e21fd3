import Administration
import Encoding
import SchemaClient

/// What the registry's own API, which is Confluent's, has no call for.
enum SubjectCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("POST", "/subjects/delete/preview", changes: false) {
                .json(try previewDeletion($0))
            }
        ]
    }

    private static func previewDeletion(_ call: ApiCall) throws -> JSON {
        let body: BodyValue = try call.object("subject", "version", "permanent")
        let version: Int64? = try body["version"].given?.integer(from: 1, to: Int64(Int32.max))
        let loss: Loss = try Loss(
            deleting: body["subject"].name(), only: version.map { Int($0) },
            isPermanent: body["permanent"].given?.flag() ?? false,
            in: RegistryClient(OwnRegistry(call)))
        return [loss].preview
    }
}
