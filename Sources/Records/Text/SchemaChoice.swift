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
        (self.subject, self.version, self.id, self.message) = (subject, version, id, message)
    }

    /// Whether it is another one than the latest of the topic's subject, or is said to be that one.
    package var namesSchema: Bool { subject != nil || version != nil || id != nil }
}
