/// The messages and enums of a schema and of its imports, compiled for reading and writing data.
struct TypeTable {
    var messages: [MessageLayout] = []
    var enums: [EnumLayout] = []
    /// Indices of `messages`, by full name.
    var messagesByName: [String: Int] = [:]

    /// The message that the URL in an `Any` names.
    func message(at url: String) -> Int? {
        guard let slash = url.utf8.lastIndex(of: UInt8(ascii: "/")) else { return nil }
        return messagesByName[String(utf8: url.utf8[slash...].dropFirst())]
    }
}

struct MessageLayout {
    let fullName: String
    /// The full name without the package.
    let localName: String
    let isMapEntry: Bool
    /// Whether the text has only a `map<…>` for it.
    let isImplied: Bool
    /// The messages that it declares, in the order of protoc.
    var nested: [Int] = []
    var oneofs: [String] = []
    /// Sorted.
    var extensionRanges: [NumberRange] = []
    var form: WellKnownForm?
    /// With the known extensions.
    ///
    /// An index in it is a slot.
    private(set) var fields: [FieldLayout] = []
    private(set) var slotsByNumber: [Int: Int] = [:]
    /// By every name that JSON may use.
    private(set) var slotsByName: [String: Int] = [:]
    private(set) var requiredSlots: [Int] = []

    init(_ message: Message, package: String) {
        (fullName, localName) = (message.fullName, message.fullName.relative(to: package))
        (isMapEntry, isImplied) = (message.isMapEntry, message.isImplied)
    }

    subscript(number number: Int) -> FieldLayout? { slotsByNumber[number].map { fields[$0] } }

    /// Adds a field, or replaces the one with its number.
    mutating func set(_ field: FieldLayout, aliases: [String]) {
        let slot = slotsByNumber[field.number] ?? fields.count
        let wasRequired = slot < fields.count && fields[slot].isRequired
        if field.isRequired, !wasRequired { requiredSlots.append(slot) }
        if slot < fields.count { fields[slot] = field } else { fields.append(field) }
        slotsByNumber[field.number] = slot
        slotsByName[field.name] = slot
        for alias in aliases where slotsByName[alias] == nil { slotsByName[alias] = slot }
    }

    /// A required field that is not among these.
    func missingField(among slots: @autoclosure () -> [Int]) -> FieldLayout? {
        guard !requiredSlots.isEmpty else { return nil }
        let present = Set(slots())
        return requiredSlots.first { !present.contains($0) }.map { fields[$0] }
    }
}

struct FieldLayout {
    /// For an extension, its full name in square brackets.
    let name: String
    /// The name in quotation marks, and a colon.
    let jsonKey: [UInt8]
    let number: Int
    let label: Field.Label
    /// `.group` for every message that is written between two tags.
    var type: FieldType
    /// The index of the message or the enum.
    let target: Int
    let oneof: Int?
    var isMap: Bool = false
    var isRequired: Bool = false
    var isPacked: Bool = false
    /// Whether a zero is the same as no value.
    var omitsZero: Bool = false
    var verifiesUTF8: Bool = false

    var isRepeated: Bool { label == .repeated }
    var isExtension: Bool { name.hasPrefix("[") }
}

struct EnumLayout {
    let fullName: String
    /// The first name of each number.
    var names: [Int: String] = [:]
    var numbers: [String: Int] = [:]
    /// Whether a number without a name is an unknown field.
    var isClosed: Bool = false
    /// Whether JSON's `null` is its value 0.
    let isNull: Bool

    init(_ enumeration: Enumeration, fullName: String) {
        (self.fullName, isNull) = (fullName, fullName == "google.protobuf.NullValue")
        for value in enumeration.values.reversed() {
            (names[value.number], numbers[value.name]) = (value.name, value.number)
        }
    }

    func name(of bits: UInt64) -> String? { names[Int(Int32(truncatingIfNeeded: bits))] }
    func bits(of name: String) -> UInt64? { numbers[name].map { UInt64(truncatingIfNeeded: $0) } }
}
