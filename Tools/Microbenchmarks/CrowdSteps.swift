import KafkaGateway

extension Microbenchmarks {
    /// What a Produce costs over a connection, beside others that wait and beside many topics: it does not grow
    /// with their number.
    static func crowdSteps(in directory: String) throws -> [Step] {
        let reason = "a Produce, a Heartbeat, and the buffers of a turn of the loop"
        let waking = reason + ", the event that wakes those who wait, and the list of them"
        return [
            try produce("nobody", in: directory, allows: 9, because: reason) { _ in },
            try produce("1,000 topics", in: directory, allows: 9, because: reason) {
                try $0.create(topics: 1000, partitions: 10)
            },
            try produce(
                "50 fetches that wait for 100 partitions", in: directory, allows: 9,
                because: waking
            ) { try $0.wait(50, for: 100) },
            try produce(
                "500 fetches that wait for the same partition", in: directory, allows: 9,
                because: waking
            ) { try $0.wait(500, for: 1) },
        ]
    }

    private static func produce(
        _ crowd: String, in directory: String, allows allowed: Double, because reason: String,
        gather: (CrowdedBroker) throws -> Void
    ) throws -> Step {
        let broker = try CrowdedBroker(in: "\(directory)/\(crowd)")
        try gather(broker)
        return Step("Produce beside \(crowd)", allows: allowed, reads: 1, because: reason) {
            meter in
            try meter.measure { try broker.produce() }
        }
    }
}
