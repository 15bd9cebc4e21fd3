/// A value that a schema describes: the column that it asks for, and the step that reads it.
package struct SourceField: Sendable {
    /// The name in the schema.
    private(set) var name: String = ""
    /// The full name, by which `Evolution` finds the field's column.
    private(set) var key: [UInt8] = []
    /// The fallbacks for `key`: earlier names, or in Protobuf the message and the field number.
    private(set) var aliases: [[UInt8]] = []
    /// How the aliases of all fields of its Protobuf message begin; empty in other formats.
    private(set) var scope: [UInt8] = []
    var kind: Column.Kind
    var digits: Column.Digits = Column.Digits()
    var step: Step
    /// Its fields, its element, or its key and value.
    ///
    /// For a kind that is not nested, such as a Protobuf timestamp, the parts together make one cell.
    package var parts: [SourceField]
    /// The position of its column among those beside it, once evolution has placed it.
    var column: Int = 0
    /// The full name of its type, and in Avro its name and aliases without their namespaces.
    var label: String = ""
    var typeNames: [String] = []
    /// Whether a path may name its type, as the branch of a union.
    var isBranch: Bool = false
    /// Whether it is JSON text only because it is recursive or lies too deep.
    var isCut: Bool = false

    // From its lineage.
    /// Its names in other versions, the oldest first.
    var otherNames: [[UInt8]] = []
    /// Of a record: the fields that later versions have added with a default.
    var defaults: [SourceField] = []
    /// Of such a field: the version that added it, and the default in Avro's binary form.
    var initial: (schema: MappedSchema, payload: [UInt8])?

    // From a selection.
    /// The positions of paths that name it as a field, and as a branch.
    var labels: [Int] = []
    var branchLabels: [Int] = []

    init(_ kind: Column.Kind, _ action: Step.Action, parts: [SourceField] = []) {
        self.kind = kind
        self.parts = parts
        step = Step(action: action)
    }

    var leafCount: Int { kind.isNested ? parts.reduce(0) { $0 + $1.leafCount } : 1 }

    /// Its parts, followed by its defaults.
    subscript(child index: Int) -> SourceField {
        get { index < parts.count ? parts[index] : defaults[index - parts.count] }
        set {
            if index < parts.count {
                parts[index] = newValue
            } else {
                defaults[index - parts.count] = newValue
            }
        }
    }

    mutating func become(_ kind: Column.Kind, _ action: Step.Action) {
        self.kind = kind
        step.action = action
    }

    /// Makes each decimal inside it whose values carry their own scale a decimal of 38 digits with this scale.
    package mutating func fixDecimals(at scale: Int) {
        for index in 0..<parts.count + defaults.count { self[child: index].fixDecimals(at: scale) }
        guard kind == .string, step.action == .scaled else { return }
        ConnectType.applyDecimal(.scaled, precision: nil, scale: String(scale), to: &self)
    }

    /// Gives a field that was cut off the content of its mapped type.
    mutating func expand(to inner: SourceField) {
        isCut = false
        become(inner.kind, inner.step.action)
        parts = inner.parts
        step.oneofCount = inner.step.oneofCount
        if inner.kind == .union { step.nullBranch = inner.step.nullBranch }
    }

    /// Has the column decoder note its values on the tape.
    mutating func note() {
        step.leaf = Step.noted
        if step.action == .wrapper { parts[0].note() }
    }

    /// Returns a copy with a name; `key`, if given, identifies the field's column instead of the name.
    func named(_ name: String, key: String? = nil, aliases: [String] = []) -> SourceField {
        var field = self
        field.name = name
        field.key = Array((key ?? name).utf8)
        field.aliases = aliases.map { Array($0.utf8) }
        return field
    }

    /// Returns a copy with a name, and with its Protobuf message and field number as an alias.
    func numbered(_ number: Int, name: String, in message: String) -> SourceField {
        var field = named(name, aliases: ["\(message)#\(number)"])
        field.scope = Array("\(message)#".utf8)
        field.step.number = number
        return field
    }

    /// Returns the first `message#number` key that the column has for this field's Protobuf message.
    func firstNumber(of column: Column) -> [UInt8]? {
        scope.isEmpty ? nil : column.keys.first { $0.starts(with: scope) }
    }

    /// Returns the keys to add to its column: its name, and its number unless the message had another.
    func newKeys(for column: Column) -> [[UInt8]] {
        (column.keys.contains(key) ? [] : [key])
            + (scope.isEmpty || firstNumber(of: column) != nil ? [] : aliases)
    }
}
