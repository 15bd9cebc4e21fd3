import KafkaClient
import Server
import Telemetry

/// The JSON files of Kafka's tools: `{"version": 1, "partitions": [{"topic": "orders", "partition": 0, …}]}`.
enum PartitionsFile {
    /// The partitions, each with all that its entry says.
    static func entries(
        of path: FilePath
    ) throws(Failure) -> [(partition: PartitionName, entry: JSON)] {
        let json = JSON(reading: Array(try TextFile.text(of: path).utf8))
        guard let items = json?["partitions"]?.items, json?["version"]?.integer ?? 1 == 1 else {
            throw wrong(path)
        }
        var entries: [(partition: PartitionName, entry: JSON)] = []
        for item in items {
            guard let topic = item["topic"]?.string,
                let index = item["partition"]?.integer.flatMap({ Int32(exactly: $0) })
            else { throw wrong(path) }
            let partition = PartitionName(topic, index)
            guard !entries.contains(where: { $0.partition == partition }) else {
                throw Failure("\(path.text) contains \(partition) twice")
            }
            entries.append((partition, item))
        }
        return entries
    }

    /// A file that is not what the command needs.
    static func wrong(_ path: FilePath) -> Failure {
        Failure(
            "\(path.text) does not have the format of Kafka's tool",
            advice: "The --help of this command shows it.")
    }
}
