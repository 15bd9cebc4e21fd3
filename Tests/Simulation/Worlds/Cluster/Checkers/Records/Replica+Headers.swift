internal import Bytes
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import LogTier
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

extension Replica {
    /// The headers of all batches, committed or not: those on the disk, and before them those in the object store.
    func batchHeaders(
        in image: MetadataImage, _ store: SimulatedStore?
    ) throws(Breach) -> [RecordBatchHeader] {
        let localStart = (try? withLog { $0.startOffset }) ?? .zero
        return try storedHeaders(in: image, store).filter { $0.baseOffset < localStart }
            + localBatches().flatMap(Self.headers)
    }

    /// The bytes of each batch on the disk, committed or not.
    func localBatches() -> [[UInt8]] {
        var request = ReadRequest()
        request.replicaID = -2
        request.allowsFollower = true
        var position = (try? withLog { $0.startOffset }) ?? .zero
        var batches: [[UInt8]] = []
        while let slice = read(at: position, request).slice,
            let bytes = try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        {
            var rest = bytes[...]
            for header in Self.headers(in: bytes) {
                batches.append(Array(rest.prefix(header.byteCount)))
                rest = rest.dropFirst(header.byteCount)
                position = header.nextOffset
            }
        }
        return batches
    }

    private func storedHeaders(
        in image: MetadataImage, _ store: SimulatedStore?
    ) throws(Breach) -> [RecordBatchHeader] {
        guard let objects = store?.objects, let name = image.tierName,
            let pointer = image.topics[topicID]?.anyPartition(partition.partition.rawValue)?.tier
        else { return [] }
        let folder = TierFolder(cluster: name, topicID: topicID, partition: partition.partition)
        guard let bytes = objects[folder.key(ofManifest: pointer.manifest)],
            let manifest = TierManifest(bytes, of: folder)
        else { throw Breach("OB2", "the manifest of \(partition) cannot be read") }
        var segments: [TieredSegment] = []
        for page in manifest.pages {
            guard
                let listed = objects[folder.key(of: page)].flatMap({ TierManifest($0, of: folder) })
            else { throw Breach("OB2", "a page of \(partition) cannot be read") }
            segments += listed.segments.filter { $0.endOffset > page.span.baseOffset }
        }
        return (segments + manifest.segments).flatMap { segment in
            Self.headers(
                in: Array(objects[folder.key(of: segment), default: []].prefix(segment.byteCount)))
        }
    }

    private static func headers(in bytes: [UInt8]) -> [RecordBatchHeader] {
        var headers: [RecordBatchHeader] = []
        var place = 0
        while let header = unsafe RecordBatchHeader(bytes.span.bytes, at: place) {
            headers.append(header)
            place += header.byteCount
        }
        return headers
    }
}
