import Security

/// The name of a subject with its context, such as `:.test:orders-value`.
///
/// The default context is not spelled out. With an empty name it stands for the whole context.
struct Subject: Hashable, Comparable, Sendable, CustomStringConvertible {
    @ExactName var description: String

    static let defaultContext = Subject("")
    /// The context whose settings hold for all others.
    static let global = Subject(":.__GLOBAL:")

    init(_ text: String) {
        let parts = Self.split(text)
        _description = ExactName(
            parts.context == "." ? parts.name : ":\(parts.context):\(parts.name)")
    }

    /// A subject of `context`, unless the text names a context itself.
    init(_ text: String, in context: Subject) {
        self.init(text.utf8.starts(with: ":.".utf8) ? text : context.description + text)
    }

    /// The context of a name such as `.test`, `test` or `:.test:`; nil if it has a colon inside.
    init?(context text: String) {
        var name = Array(text.utf8)[...]
        if name.first == Self.colon { name.removeFirst() }
        if name.last == Self.colon { name.removeLast() }
        guard !name.contains(Self.colon) else { return nil }
        let dot = name.first == UInt8(ascii: ".") ? "" : "."
        self.init(":\(dot)\(String(decoding: name, as: UTF8.self)):")
    }

    /// The name without the context.
    var name: String { Self.split(description).name }
    /// `.test`, or `.` for the default context.
    var contextName: String { Self.split(description).context }
    var context: Subject { isQualified ? Subject(":\(contextName):") : .defaultContext }
    var isContext: Bool { name.isEmpty }
    var isQualified: Bool { description.utf8.starts(with: ":.".utf8) }

    /// Whether it may be written to the topic.
    var isValid: Bool {
        description.utf8.count <= Self.maxBytes && name != "__GLOBAL" && name != "__EMPTY"
            && !description.unicodeScalars.contains { $0.value < 0x20 || 0x7f...0x9f ~= $0.value }
    }

    /// The permission to an operation on the topic that the subject belongs to; a context belongs to the cluster.
    func permission(to operation: AclOperation) -> RegistryPermission {
        guard !isContext else { return RegistryPermission(operation: operation, topic: nil) }
        let bytes = Array(description.utf8)
        let suffix = ["-key", "-value"].first { bytes.suffix($0.utf8.count).elementsEqual($0.utf8) }
        let topic = bytes.dropLast(suffix?.utf8.count ?? 0)
        return RegistryPermission(
            operation: operation, topic: String(decoding: topic, as: UTF8.self))
    }

    static func < (one: Self, other: Self) -> Bool {
        one.description.utf8.lexicographicallyPrecedes(other.description.utf8)
    }

    /// The maximum size of a subject with its context, which every record's key repeats.
    private static let maxBytes = 4096
    private static let colon = UInt8(ascii: ":")

    private static func split(_ text: String) -> (context: String, name: String) {
        guard text.utf8.starts(with: ":.".utf8) else { return (".", text) }
        let context = text.utf8.dropFirst().prefix { $0 != colon }
        let name = text.utf8.dropFirst(context.count + 2)
        return (String(decoding: context, as: UTF8.self), String(decoding: name, as: UTF8.self))
    }
}
