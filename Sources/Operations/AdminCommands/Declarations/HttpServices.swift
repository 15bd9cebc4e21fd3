import Commands
import SchemaClient

/// The registry and the HTTP API of a cluster, which are looked for only if a file has schemas or columns.
struct HttpServices {
    let option: RegistryOption
    let options: ClientOptions

    func registry() throws -> RegistryClient { try option.client(options) }

    func tables(_ topic: String, _ body: (TableApi) throws -> Void) throws {
        try TableApi.with(topic, option, options, body)
    }
}
