package import Bytes
package import ClusterMetadata
package import KafkaProtocol
package import ObjectStorage
package import Syscalls

/// The metadata log of a cluster in the object store, which is the disk of its only voter.
///
/// No lock keeps a second controller out, so each start stores a numbered claim, and then reads the log. The running
/// controller does the opposite: it stores a batch, and then looks for a higher claim. If there is none, every later
/// controller will read that batch, so it may be committed (ZD6). Each claim writes to a folder of its own, which
/// begins with a snapshot, so what a deposed controller uploads late is never read.
///
/// A store may answer a list from an index that lags. So each side trusts only a list that has its own upload, and
/// therefore all that was stored before.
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
        self.store = RecheckingStore(store)
        path = "strom-metadata/\(clusterID)/"
    }

    // MARK: Claims

    private func allClaims() throws(ObjectStoreError) -> [(number: Int64, object: StoredObject)] {
        claims(in: try store.listAll(claims))
    }

    private func claims(in objects: [StoredObject]) -> [(number: Int64, object: StoredObject)] {
        objects.filter { $0.key.hasPrefix(claims) }.compactMap { object in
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

    /// Whether this claim is there, and no higher one.
    func isNewest(_ claim: LeaderEpoch) throws(ObjectStoreError) -> Bool {
        let own: Int64 = Int64(claim.rawValue)
        let last: Int64 = try allClaims().last?.number ?? 0
        // One list that lacks the claim does not show that it is gone.
        return try last < own ? allClaims().last?.number == own : last == own
    }

    /// Whether no controller has started since this claim, so that all later ones will read the object `key`.
    func isNewest(_ claim: LeaderEpoch, afterStoring key: String) throws(ObjectStoreError) -> Bool {
        let objects: [StoredObject] = try store.listAll(path)
        let last: Int64 = claims(in: objects).last?.number ?? 0
        guard last > claim.rawValue || objects.contains(where: { $0.key == key }) else {
            throw .unavailable("the store does not list \(key) yet")
        }
        return last == claim.rawValue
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

    /// Stores batches, and returns their key; they may overlap those of an earlier attempt.
    @discardableResult
    func add(_ batches: [UInt8], at offsets: Range<Offset>, under claim: LeaderEpoch)
        throws(ObjectStoreError) -> String
    {
        let name: String = [offsets.upperBound, offsets.lowerBound].map {
            ObjectKey.digits($0.rawValue)
        }.joined(separator: "-")
        let key: String = "\(folder(of: claim))\(name).log"
        try store.putAndCheck(key, batches)
        return key
    }

    /// Stores a snapshot, and returns whether it counts, because the claim is still the newest.
    package func add(snapshot image: MetadataImage, under claim: LeaderEpoch)
        throws(ObjectStoreError) -> Bool
    {
        let name = MetadataSnapshot.Name(
            end: image.offset.advanced(by: 1), epoch: max(image.epoch, LeaderEpoch(rawValue: 0)))
        let key: String = "\(folder(of: claim))\(name)"
        try store.putAndCheck(
            key, MetadataSnapshot.bytes(of: image, .none, now: Timestamp(rawValue: 0)))
        return try isNewest(claim, afterStoring: key)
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
    /// The image's offset and epoch are those of the last record, which may be one of Raft's own. Only after a
    /// `claim` is it sure to have all that was committed.
    package func load(after claim: LeaderEpoch? = nil) throws(ObjectStoreError) -> MetadataImage? {
        let all: [StoredObject] = try store.listAll(path)
        if let claim, claims(in: all).last?.number ?? 0 < claim.rawValue {
            throw .unavailable("the store does not list the claim \(claim) yet")
        }
        return try image(in: all.filter { $0.key.hasPrefix(logs) })
    }

    /// Replays the archive as ``load(after:)`` does, and also returns when its newest object was stored.
    package func loadWithTime() throws(ObjectStoreError) -> (MetadataImage, Timestamp)? {
        let objects: [StoredObject] = try store.listAll(logs)
        guard let image = try image(in: objects), let last = objects.last else { return nil }
        return (image, last.modified)
    }

    private func image(in objects: [StoredObject]) throws(ObjectStoreError) -> MetadataImage? {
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
    /// Whether a process with another data directory has been the controller since this directory was last used.
    let hadRival: Bool

    package init(
        _ archive: MetadataArchive, claim: LeaderEpoch, image: MetadataImage, hadRival: Bool
    ) {
        self.hadRival = hadRival
        self.archive = archive
        self.claim = claim
        self.image = image
    }

    /// The offset after the last record.
    package var end: Offset { image.offset.advanced(by: 1) }
}
