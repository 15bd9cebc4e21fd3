import KafkaClient
import RecordText
import SchemaClient
import SchemaFormats
import Syscalls

/// The topic of a call to the REST Proxy, and the schemas for it.
struct ProxyTopic {
    let name: String
    let delivery: Delivery
    let catalog: SchemaCatalog
    private let registry: RegistryClient
    private let formats: TopicFormats

    /// Finds the topic; if it is missing, requests its automatic creation and polls for about a second.
    init(_ name: String, _ call: ApiCall) throws {
        var leaders: TopicLeaders?
        for _ in 0..<20 where leaders == nil {
            do { leaders = try TopicLeaders(forWritingTo: name, by: call.client) } catch ClientError
                .noSuchTopic
            {
                _ = try call.client.metadata(of: [name], creating: true)
                Thread.sleep(milliseconds: 50)
            }
        }
        self.name = name
        formats = call.formats(of: name)
        delivery = Delivery(
            to: try leaders ?? TopicLeaders(forWritingTo: name, by: call.client), call)
        let own = OwnRegistry(call)
        registry = RegistryClient(own)
        catalog = own.catalog
    }

    /// Compiles a schema that is given in the request.
    func parse(_ text: String, as type: SchemaType) throws -> CompiledSchema {
        do {
            return try catalog.compile(
                RegisteredSchema(type, text: text, references: []), named: "the request")
        } catch {
            throw ProxyError(42205, error.description)
        }
    }

    /// The version that a subject has of the schema; nil if it has none.
    func version(of schema: CompiledSchema, under subject: String) -> Int? {
        (try? registry.version(of: schema.registered, under: subject, normalize: false)).map {
            Int($0)
        }
    }

    /// Registers the schema unless the subject already has it; looking it up needs fewer permissions than registering.
    func register(_ schema: CompiledSchema, under subject: String) throws -> SchemaChoice {
        if let version = version(of: schema, under: subject) {
            return SchemaChoice(subject: subject, version: .number(version))
        }
        let id = try registry.register(schema.registered, under: subject, normalize: false).id
        return SchemaChoice(subject: subject, id: Int32(clamping: id))
    }

    func encoder(of part: RecordPart, _ choice: SchemaChoice) -> PartEncoder {
        PartEncoder(part, of: formats, choice, usesHeader: false, catalog)
    }
}
