/// The topic of the schema registry.
///
/// It is no ``InternalTopic``: clients may create, write and delete it, as a registry outside the brokers does.
package enum SchemasTopic {
    package static let name = "_schemas"

    /// What the brokers create it with.
    ///
    /// Neither a crash nor an election may lose an id that was given.
    package static let configs: [(name: String, value: String)] = [
        ("cleanup.policy", "compact"), ("strom.durability", "sync"),
        ("unclean.leader.election.enable", "false"),
    ]

    /// Whether the topic has all of ``configs``, by which the brokers know the one that they have made.
    package static func isOwn(in image: MetadataImage) -> Bool {
        let overrides = image.overrides(of: .topic(name))
        return configs.allSatisfy { overrides[$0.name] == $0.value }
    }
}
