import Encoding

/// The static description of an API: its key, its versions and their header versions.
package struct ApiFacts: Sendable {
    /// The number by which requests name it.
    package let key: Int16

    /// The name that Kafka's documentation has for it.
    package let name: String

    /// The versions that there are.
    package let versions: ClosedRange<Int16>

    /// The versions that a broker names in ApiVersions.
    package let advertised: ClosedRange<Int16>

    /// The first version with compact lengths and tagged fields; `Int16.max` if none has them.
    package let flexibleFrom: Int16

    /// The kinds of listeners on which Kafka serves it.
    package let listeners: [Listener]

    /// A kind of listener; each kind serves a different set of APIs.
    package enum Listener: Sendable {
        /// For clients, and for the brokers among themselves.
        case broker
        /// For the quorum of the metadata log, and for brokers that ask its leader.
        case controller
    }

    /// The API with this key, if there is one.
    package static func of(key: Int16) -> ApiFacts? {
        let index = all.partitionPoint { $0.key < key }
        return index < all.count && all[index].key == key ? all[index] : nil
    }

    /// The version of the header before a request of this version: 2 has tags, 1 has none.
    package func requestHeaderVersion(_ version: Int16) -> Int16 {
        version >= flexibleFrom ? 2 : 1
    }

    /// The version of the header before a response of this version: 1 has tags, 0 has none.
    ///
    /// ApiVersions never has them, so that a client that knows nothing yet can read it.
    package func responseHeaderVersion(_ version: Int16) -> Int16 {
        version >= flexibleFrom && key != 18 ? 1 : 0
    }
}
