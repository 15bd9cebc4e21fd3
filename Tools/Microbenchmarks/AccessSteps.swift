import Configuration
import Security
import Syscalls

extension Microbenchmarks {
    /// Requests of a user whose permissions are checked, beside many ACLs that are for others.
    static func accessSteps(in directory: String) throws -> [Step] {
        let world = try World(in: directory, authorization: AuthorizationConfiguration())
        try world.create("async", partitions: 10, durability: "async")
        let topic = ResourcePattern(.topic, "async")
        var acls = [AclOperation.read, .write].map { Acl(topic, principal: "User:alice", $0) }
        for number in 0..<1000 {
            acls.append(Acl(topic, principal: "User:\(number)", .read))
            acls.append(
                Acl(ResourcePattern(.topic, "t\(number)", .prefixed), principal: "User:*", .write))
        }
        try world.create(acls)
        let reason = "as without an authorizer"
        let wide: Step = produce(
            "Produce to 10 partitions, async, authorized", to: "async", partitions: 10, acks: 1,
            in: world, allows: 7, because: reason)
        // The indexes of new logs double often. In the steps without an authorizer, earlier steps have filled them.
        _ = try wide.figures(times: 1000)
        return [
            produce(
                "Produce, async, authorized", to: "async", acks: 1, in: world, allows: 5,
                because: reason),
            wide,
            fetch("Fetch, authorized", partitions: 1, in: world, allows: 9, because: reason),
            fetch(
                "Fetch of 10 partitions, authorized", partitions: 10, in: world, allows: 24,
                because: "the rights take none; the logs of this broker are others"),
        ]
    }
}
