import Encoding
import SchemaCore

/// The declarations of one file, from its text or from its descriptor.
struct ProtoFile {
    struct Import: Hashable {
        /// The raw value is the word after `import`.
        enum Kind: String, CaseIterable {
            case plain = ""
            case `public`, weak, option
        }

        let path: String
        var kind: Kind
    }

    /// Only a descriptor has a name of its own.
    var name: String = "default"
    var syntax: Syntax = .proto2
    var package: String = ""
    var imports: [Import] = []
    /// The imports that were found, and the references that stand in for the others.
    var dependencies: [Import] = []
    /// Where the text imports each path.
    var importLocations: [String: SchemaError.TextPosition] = [:]
    /// The file's options, messages, enums and extensions, as a message without a name.
    var root: Message = Message(name: "")
    var services: [Service] = []
}

/// The raw value is the number of the edition in a descriptor.
enum Syntax: Int {
    case proto2 = 998
    case proto3, edition2023, edition2024

    var isEdition: Bool { self == .edition2023 || self == .edition2024 }

    /// The label of a field that is neither repeated nor in a oneof, and asks for nothing.
    var plainLabel: Field.Label { self == .proto2 ? .optional : .unlabeled }
}

/// Who may use a type; the raw value is that of a descriptor.
enum Visibility: Int {
    case unset, local, export
}

struct Message {
    var name: String
    var location: SchemaError.TextPosition?
    var visibility: Visibility = .unset
    var options: Options = Options()
    var fields: [Field] = []
    var oneofs: [Oneof] = []
    /// With the entries of maps and the bodies of groups, in the order of protoc.
    var messages: [Message] = []
    var enums: [Enumeration] = []
    var extensions: [Field] = []
    var extensionRanges: [NumberRange] = []
    var reserved: Reserved = Reserved()
    var isMapEntry: Bool = false
    /// Whether a `map<…>` stands for this message, which the text does not spell out.
    var isImplied: Bool = false
    /// Set by linking: the full name, and the index in `TypeTable.messages`.
    var fullName: String = ""
    var index: Int = 0
}

struct Field {
    /// The label as a text has it; the raw value of a written one is that of a descriptor.
    enum Label: Int {
        case unlabeled, optional, required, repeated

        var word: String { ["", "optional", "required", "repeated"][rawValue] }
    }

    /// The valid field numbers: a tag has 32 bits, of which three are the wire type.
    static let numbers: ClosedRange<Int> = 1...536_870_911

    var name: String = ""
    var location: SchemaError.TextPosition?
    var number: Int = 0
    var label: Label = .unlabeled
    /// Until linking, `.message` stands for an enum too.
    var type: FieldType = .message
    var typeName: TypeName?
    var extendee: TypeName?
    /// An index in the message's `oneofs`.
    var oneof: Int?
    var defaultValue: OptionValue?
    /// Nil where it follows from the name.
    var jsonName: String?
    var options: Options = Options()
}

/// The use of a message or an enum.
struct TypeName {
    /// As it was written; after linking, the usual spelling at its place.
    var text: String
    /// Set by linking: the full name, and the index among the messages or the enums of `TypeTable`.
    var full: String = ""
    var index: Int = 0
}

struct Oneof {
    var name: String
    var location: SchemaError.TextPosition?
    var options: Options = Options()
}

struct Enumeration {
    struct Value {
        var name: String
        var location: SchemaError.TextPosition?
        var number: Int
        var options: Options
    }

    static let numbers: ClosedRange<Int> = Int(Int32.min)...Int(Int32.max)

    var name: String
    var location: SchemaError.TextPosition?
    var visibility: Visibility = .unset
    var options: Options = Options()
    var values: [Value] = []
    var reserved: Reserved = Reserved()
    /// Set by linking: the index in `TypeTable.enums`.
    var index: Int = 0
}

struct Reserved {
    var ranges: [NumberRange] = []
    var names: [String] = []
}

/// Numbers from `first` to `last`, both included.
struct NumberRange {
    var first: Int
    var last: Int
    var location: SchemaError.TextPosition?
    var options: Options = Options()
}

struct Service {
    struct Method {
        var name: String
        var location: SchemaError.TextPosition?
        /// The request and the response.
        var messages: [(type: TypeName, isStream: Bool)] = []
        var options: Options = Options()
    }

    var name: String
    var location: SchemaError.TextPosition?
    var options: Options = Options()
    var methods: [Method] = []
}

extension [NumberRange] {
    /// Whether one of the ranges has the number.
    ///
    /// They must be sorted and must not overlap.
    func covers(_ number: Int) -> Bool {
        let index = partitionPoint { $0.last < number }
        return index < count && self[index].first <= number
    }

    var ascending: [NumberRange] { sorted { $0.first < $1.first } }
}
