import Encoding

/// What a record of `_schemas` is about.
enum RecordKey: Hashable, Sendable {
    case schema(Version.Key)
    case config(Subject)
    case mode(Subject)
    case deleteSubject(Subject)
    case clearSubject(Subject)
    case context(Subject)
    /// The highest id that a context has given. It is a NOOP with a subject, which other registries pass over.
    case highestID(Subject)

    /// Reads a key; nil for one that means nothing here.
    init?(_ json: JSON) throws(RegistryResponse) {
        let name = json["subject"]?.string
        let subject = Subject(name ?? "")
        switch json["keytype"]?.string {
        case "SCHEMA":
            guard name != nil, let number = json["version"]?.int32 else {
                throw .malformed("the subject or version")
            }
            self = .schema(Version.Key(subject: subject, number: Int(number)))
        case "CONFIG": self = .config(subject)
        case "MODE": self = .mode(subject)
        case "DELETE_SUBJECT": self = .deleteSubject(subject)
        case "CLEAR_SUBJECT": self = .clearSubject(subject)
        case "CONTEXT":
            guard let context = json["context"]?.string.flatMap({ Subject(context: $0) }) else {
                throw .malformed("context")
            }
            self = .context(context)
        case "NOOP" where name != nil: self = .highestID(subject)
        case "NOOP", "ASSOC": return nil
        default: throw .malformed("keytype")
        }
    }

    /// The JSON members of the key that the record's value repeats.
    var members: [(String, JSON)] {
        switch self {
        case .schema(let key):
            [("subject", .string(key.subject.description)), ("version", JSON(key.number))]
        case .config(let subject), .mode(let subject), .deleteSubject(let subject),
            .clearSubject(let subject):
            [("subject", subject == .defaultContext ? .null : .string(subject.description))]
        case .context(let context):
            [("tenant", "default"), ("context", .string(context.contextName))]
        case .highestID(let context): [("subject", .string(":\(context.contextName):"))]
        }
    }

    /// The serialized key, byte for byte as Confluent writes it.
    var bytes: [UInt8] {
        let (type, magic): (JSON, Int64) =
            switch self {
            case .schema: ("SCHEMA", 1)
            case .config: ("CONFIG", 0)
            case .mode: ("MODE", 0)
            case .deleteSubject: ("DELETE_SUBJECT", 0)
            case .clearSubject: ("CLEAR_SUBJECT", 0)
            case .context: ("CONTEXT", 0)
            case .highestID: ("NOOP", 0)
            }
        let json = JSON.object([("keytype", type)] + members + [("magic", .int(magic))])
        return Array(json.text(escaping: .minimal).utf8)
    }
}

extension JSON {
    /// The whole number, if it has at most 32 bits.
    var int32: Int32? { integer.flatMap { Int32(exactly: $0) } }
}
