package import ClusterMetadata
package import LogEngine
import Syscalls

/// The file that `kafka-storage format` leaves for the first start, with feature levels and users.
package enum KafkaBootstrap {
    static let fileName = "bootstrap.checkpoint"

    /// Its records; none if there is no file.
    ///
    /// The first controller appends them to the metadata log, so that they reach every node.
    package static func records(on disk: any Disk) throws(ClusterError) -> [MetadataRecord] {
        var records: [MetadataRecord] = []
        do {
            guard let bytes = try CheckpointFile.read(fileName, on: disk) else { return [] }
            _ = try MetadataBatches.forEach(in: unsafe bytes.span.bytes) { item in
                if case .record(let record, _, _) = item { records.append(record) }
            }
        } catch let error as Errno {
            throw .storage("The file \(fileName) cannot be read: \(error)")
        } catch {
            throw .storage("The file \(fileName) is damaged")
        }
        var image = MetadataImage(clusterID: "")
        for record in records { image.apply(record) }
        try image.refuseUnknownLevels()
        return records
    }
}

extension MetadataImage {
    /// Refuses the metadata of an Apache Kafka whose formats this build does not know.
    package func refuseUnknownLevels() throws(ClusterError) {
        for (name, level) in features.sorted(by: { $0.key < $1.key })
        where !SupportedFeature.ofThisBuild.versions(of: name).contains(level) {
            throw .storage(
                "Apache Kafka has finalized \(name) \(level), but this version knows only the levels "
                    + "of Kafka 4.3. `strom mirror` copies its topics")
        }
    }
}
