/// The schema that a user names for keys or for values.
package struct SchemaChoice {
    /// A version of a subject.
    package enum Version {
        case latest
        case number(Int)

        var number: Int? { if case .number(let number) = self { number } else { nil } }
    }

    package var subject: String?
    package var version: Version?
    package var id: Int32?
    /// The name of a Protobuf message.
    package var message: String?

    package init(
        subject: String? = nil, version: Version? = nil, id: Int32? = nil, message: String? = nil
    ) {
        self.subject = subject
        self.version = version
        self.id = id
        self.message = message
    }

    /// Whether the user named a subject, a version or an id, instead of relying on the topic's latest schema.
    package var namesSchema: Bool { subject != nil || version != nil || id != nil }
}
