package import Bytes
package import ClusterMetadata
package import KafkaProtocol
package import ObjectStorage
import Raft
import Syscalls

/// The metadata log of a cluster in the object store, which is the disk of its only voter.
///
/// No lock keeps a second controller out, so each start stores a numbered claim, and then reads the log. The running
/// controller does the opposite: it stores a batch, and then looks for a higher claim. If there is none, every later
/// controller will read that batch, so it may be committed (ZD6). Each claim writes to a folder of its own, which
/// begins with a snapshot, so what a deposed controller uploads late is never read.
///
/// All calls wait for the store.
package struct MetadataArchive: Sendable {
    private let clusterID: String
    private let store: any ObjectStore
    /// The beginning of all its keys.
    package let path: String

    private var claims: String { path + "claims/" }
    private var logs: String { path + "log/" }

    package init(of clusterID: String, in store: any ObjectStore) {
        self.clusterID = clusterID
        self.store = store
        path = "strom-metadata/\(clusterID)/"
    }

    // MARK: Claims

    private func allClaims() throws(ObjectStoreError) -> [(number: Int64, object: StoredObject)] {
        try store.listAll(claims).compactMap { object in
            Int64(object.key.dropFirst(claims.count).prefix(20)).map { ($0, object) }
        }
    }

    /// Returns the address of the controller that has started last; nil if none has.
    package func lastAddress() throws(ObjectStoreError) -> String? {
        guard let last = try allClaims().last?.object else { return nil }
        return String(decoding: try store.read(last.key, in: 0..<last.size), as: UTF8.self)
    }

    /// Stores the next claim, and returns its number, which is the controller's epoch; nil if a rival was as fast.
    package func claim(as id: Uuid, at address: String) throws(ObjectStoreError) -> LeaderEpoch? {
        // The folders count too, because somebody may have deleted the claims.
        let used: [Int64] = try store.listAll(path).compactMap {
            $0.key.dropFirst(path.count).split(separator: "/").dropFirst().first.flatMap {
                Int64($0.prefix(20))
            }
        }
        let number: Int64 = (used.max() ?? 0) + 1
        let key: String = "\(claims)\(ObjectKey.digits(number))-\(id)"
        try store.putAndCheck(key, Array(address.utf8))
        let newest: [String] = try allClaims().filter { $0.number >= number }.map(\.object.key)
        return newest == [key] ? LeaderEpoch(rawValue: Int32(clamping: number)) : nil
    }

    /// Whether no controller has started since this claim, so that all later ones will read what is stored by now.
    package func isNewest(_ claim: LeaderEpoch) throws(ObjectStoreError) -> Bool {
        try allClaims().last?.number == Int64(claim.rawValue)
    }

    /// Whether the claim is the newest, and no object before `end` is missing; it takes one request.
    package func isWhole(before end: Offset, under claim: LeaderEpoch) throws(ObjectStoreError)
        -> Bool
    {
        let keys: [String] = try store.listAll(path).map(\.key)
        let folder: String = folder(of: claim)
        var reached: Int64 = -1
        for key in keys where key.hasPrefix(folder) {
            let name: String = String(key.dropFirst(folder.count))
            if MetadataSnapshot.Name(name) != nil
                || Int64(name.dropFirst(21).prefix(20)) ?? .max <= reached
            {
                reached = Int64(name.prefix(20)) ?? reached
            }
        }
        let own: String = claims + ObjectKey.digits(Int64(claim.rawValue))
        return reached >= end.rawValue && keys.last { $0.hasPrefix(claims) }?.hasPrefix(own) == true
    }

    // MARK: Writing

    private func folder(of claim: LeaderEpoch) -> String {
        "\(logs)\(ObjectKey.digits(Int64(claim.rawValue)))/"
    }

    /// Stores batches; they may overlap those of an earlier attempt.
    package func add(_ batches: [UInt8], at offsets: Range<Offset>, under claim: LeaderEpoch)
        throws(ObjectStoreError)
    {
        let name: String = [offsets.upperBound, offsets.lowerBound].map {
            ObjectKey.digits($0.rawValue)
        }.joined(separator: "-")
        try store.putAndCheck("\(folder(of: claim))\(name).log", batches)
    }

    /// Stores a snapshot, and returns whether it counts, because the claim is still the newest.
    package func add(snapshot image: MetadataImage, under claim: LeaderEpoch)
        throws(ObjectStoreError) -> Bool
    {
        let name = MetadataSnapshot.Name(
            end: image.offset.advanced(by: 1), epoch: max(image.epoch, LeaderEpoch(rawValue: 0)))
        try store.putAndCheck(
            "\(folder(of: claim))\(name)",
            MetadataSnapshot.bytes(of: image, .none, now: Timestamp(rawValue: 0)))
        return try isNewest(claim)
    }

    /// Deletes lower claims, and what precedes a snapshot that counts.
    package func prune(before end: Offset, under claim: LeaderEpoch) throws(ObjectStoreError) {
        let first: String = folder(of: claim) + ObjectKey.digits(end.rawValue)
        try store.deleteInAnyOrder(
            store.listAll(logs).map(\.key).filter { $0 < first }
                + allClaims().filter { $0.number < claim.rawValue }.map(\.object.key))
    }

    // MARK: Reading

    /// Replays the newest snapshot and the batches behind it; nil if no cluster was founded here.
    ///
    /// The image's offset and epoch are those of the last record, which may be one of Raft's own.
    package func load() throws(ObjectStoreError) -> MetadataImage? {
        let objects: [StoredObject] = try store.listAll(logs)
        let folderLength: Int = logs.count + 21
        func name(_ object: StoredObject) -> String { String(object.key.dropFirst(folderLength)) }
        // Batches follow a snapshot that counted, so those in a later folder show that one is missing.
        guard let folder = objects.last?.key.prefix(folderLength) else { return nil }
        let own: [StoredObject] = objects.filter { $0.key.hasPrefix(folder) }
        guard let snapshot = own.last(where: { MetadataSnapshot.Name(name($0)) != nil }),
            let position = MetadataSnapshot.Name(name(snapshot))
        else { throw .damaged("the snapshot in \(folder) is missing") }
        guard
            var image = MetadataSnapshot.replay(try contents(of: snapshot), clusterID: clusterID)?.0
        else {
            throw .damaged("\(snapshot.key) is damaged")
        }
        image.offset = position.end.advanced(by: -1)
        image.epoch = position.epoch
        for object in own where Int64(name(object).prefix(20)) ?? 0 > image.offset.rawValue + 1 {
            try replay(object, on: &image)
        }
        return image
    }

    private func contents(of object: StoredObject) throws(ObjectStoreError) -> [UInt8] {
        object.size == 0 ? [] : try store.read(object.key, in: 0..<object.size)
    }

    private func replay(_ object: StoredObject, on image: inout MetadataImage)
        throws(ObjectStoreError)
    {
        let bytes: [UInt8] = try contents(of: object)
        let batches: RawSpan = unsafe bytes.span.bytes
        let next: Offset = image.offset.advanced(by: 1)
        let end: Offset? = try? MetadataBatches.forEach(in: batches) { item in
            if case .record(let record, let offset, _) = item, offset >= next {
                image.apply(record)
            }
        }
        guard let end, let first = RecordBatchHeader(batches),
            object.key.split(separator: "/").last?.hasPrefix(ObjectKey.digits(end.rawValue)) == true
        else {
            throw .damaged("\(object.key) is damaged, or a newer version has written it")
        }
        guard first.baseOffset <= next else {
            throw .damaged("the records from offset \(next) up to \(object.key) are missing")
        }
        image.offset = end.advanced(by: -1)
        image.epoch = first.leaderEpoch
    }
}

/// An archive that this process has claimed, and the metadata that it has found there.
package struct ClaimedArchive: Sendable {
    let archive: MetadataArchive
    let claim: LeaderEpoch
    let image: MetadataImage

    package init(_ archive: MetadataArchive, claim: LeaderEpoch, image: MetadataImage) {
        self.archive = archive
        self.claim = claim
        self.image = image
    }

    /// The offset after the last record.
    package var end: Offset { image.offset.advanced(by: 1) }
}
