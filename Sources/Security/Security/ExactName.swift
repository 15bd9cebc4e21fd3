/// A name that equals only the same bytes, as names of users do in Kafka.
///
/// `String` takes the Kelvin sign for the letter K, so one user would get the permissions of another.
@propertyWrapper package struct ExactName: Hashable, Sendable, ExpressibleByStringLiteral {
    package let wrappedValue: String

    package init(wrappedValue: String) { self.wrappedValue = wrappedValue }

    /// The name with the bytes of a text.
    package init(_ text: String) { wrappedValue = text }

    /// The name with the bytes of a literal.
    package init(stringLiteral text: String) { wrappedValue = text }

    /// Whether both have the same bytes.
    package static func == (one: Self, other: Self) -> Bool {
        one.wrappedValue.utf8.elementsEqual(other.wrappedValue.utf8)
    }
}
