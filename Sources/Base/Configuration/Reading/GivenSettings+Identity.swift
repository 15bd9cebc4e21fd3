/// What a node takes over from its data directory, or from the cluster that it joins.
extension GivenSettings {
    /// Whether somebody has given the node's id.
    package var namesNode: Bool { values["node.id"] != nil || values["broker.id"] != nil }

    /// Whether a file, a variable or a flag has the setting.
    package func names(_ key: String) -> Bool { origins[key] != nil }

    /// Sets `node.id` for a node whose settings have no id.
    package mutating func adopt(nodeID: Int32) { values["node.id"] = "\(nodeID)" }

    /// Takes the id of the cluster that the node joins, unless it was given.
    package mutating func adopt(clusterID: String) { self.clusterID = self.clusterID ?? clusterID }

    /// Takes the users of a new cluster, unless others were given.
    package mutating func adopt(firstUsers: String) {
        let key = "strom.add.scram"
        values[key] = values[key] ?? firstUsers
    }

    /// Adds addresses of nodes that know the quorum.
    package mutating func adopt(bootstrapServers: [String]) {
        let key = "controller.quorum.bootstrap.servers"
        let given = listItems(values[key] ?? "")
        values[key] = (given + bootstrapServers.filter { !given.contains($0) })
            .joined(separator: ",")
    }
}
