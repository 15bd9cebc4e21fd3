package import ClusterMetadata
import KafkaProtocol
package import LogEngine
import Syscalls

/// The feature levels and users that `kafka-storage format` leaves for the first start.
///
/// Kafka 4.4 puts them into the snapshot at offset 0 (KIP-1170), and earlier versions into a file of their own.
package enum KafkaBootstrap {
    /// The records; none if the directory was not formatted.
    ///
    /// The first controller appends them to the metadata log, so that they reach every node.
    package static func records(on disk: any Disk) throws(ClusterError) -> [MetadataRecord] {
        let first: MetadataSnapshot.Name = .init(end: .zero, epoch: LeaderEpoch(rawValue: 0))
        let found: [MetadataRecord] = try records(in: first.path, on: disk)
        return found.isEmpty ? try records(in: "bootstrap.checkpoint", on: disk) : found
    }

    private static func records(in fileName: String, on disk: any Disk) throws(ClusterError)
        -> [MetadataRecord]
    {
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
                    + "of Kafka 4.4. `strom mirror` copies its topics")
        }
    }
}
