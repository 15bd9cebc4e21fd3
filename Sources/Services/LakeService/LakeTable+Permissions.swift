package import ClusterMetadata
import Security

extension LakeTable {
    /// The names of the topic resources on all of which a user needs a permission, to have that right on the table.
    ///
    /// Once another topic has taken the name, the name's ACLs speak of that topic. The table then also needs
    /// `@TOPIC-ID`, which no prefix of a topic's name matches. The name still counts, so that its denials hold.
    /// `allow.everyone.if.no.acl.found` opens the table only while neither has an ACL.
    package func resourceNames(in image: MetadataImage) -> [String] {
        let isTaken: Bool = hadNamesake || baseName != topicName || image.topics[topicName] != nil
        guard isTaken, image.topics[topicName]?.id != topicID else { return [topicName] }
        let names: [String] = [topicName, "@\(topicID)"]
        return names.contains { image.acls.hasAny(on: .topic, $0) } ? names : [topicName]
    }
}
