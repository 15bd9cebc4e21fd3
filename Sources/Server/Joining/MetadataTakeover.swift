import Bytes
import ClusterMetadata
package import ClusterRaft
import Configuration
import KafkaProtocol
import LogEngine
package import ObjectStorage
package import Syscalls
import Telemetry
import Tiering

/// The start of the only voter with `strom.metadata.in.tier`: it claims the archive, and reads the metadata there.
///
/// A claim deposes the running controller, so all that can be checked is checked before.
package struct MetadataTakeover {
    private let archive: MetadataArchive
    private let store: any ObjectStore
    private let startup: Startup
    private let directory: DataDirectory
    private let address: String
    /// Whether the store must have a cluster, because a setting or the node's marker says that there is one.
    private let requiresData: Bool

    private static let maxAttempts: Int = 5
    /// The marker file that says that the local metadata log is only a copy of the archive; it holds the last claim's number.
    private static let mark: String = "metadata.in.tier"

    /// Returns nil unless this node keeps the metadata in the store.
    package init?(_ startup: Startup, _ directories: DataDirectories, _ store: (any ObjectStore)?)
        throws(Failure)
    {
        let configuration: BrokerConfiguration = startup.configuration
        guard configuration.archivesMetadata, let store,
            let own = configuration.quorum.voters[configuration.nodeID]
        else {
            try Self.checkHasNoArchive(startup, directories, store)
            return nil
        }
        archive = MetadataArchive(of: directories.properties.clusterID, in: store)
        self.store = store
        self.startup = startup
        directory = directories.first
        address = "\(own)"
        let marker: DataMarker = try DataMarker(for: configuration)
        requiresData = startup.requiresData || marker.showsEarlierStart
    }

    /// Refuses to start without the archive if the metadata has one, because the next takeover would undo all changes.
    package static func checkHasNoArchive(
        _ startup: Startup, _ directories: DataDirectories, _ store: (any ObjectStore)?
    ) throws(Failure) {
        let configuration: BrokerConfiguration = startup.configuration
        var hasArchive: Bool = startup.host.exists("\(directories.first.path)/\(mark)")
        if let store, let id = configuration.clusterID, directories.first.log.isNew,
            configuration.diskless.isDefault,
            configuration.quorum.voters[configuration.nodeID] != nil
        {
            hasArchive = (try? MetadataArchive(of: id, in: store).lastAddress()) != nil
        }
        guard hasArchive else { return }
        throw Failure(
            "this cluster keeps its metadata in the object store",
            advice:
                "Start its voter with \(DisklessConfiguration.metadataSetting)=true, and make changes while it runs."
        )
    }

    /// Takes the archive over.
    ///
    /// `awaitBroker` returns when another node connects, so that an unreachable controller does not depose the running one.
    /// `pause` waits for the given number of milliseconds.
    package func run(awaitBroker: () -> Void, pause: (Int) -> Void) throws(Failure)
        -> ClaimedArchive
    {
        var random = startup.host.random()
        var reason: String = "another controller starts at the same time"
        for number in 0..<Self.maxAttempts {
            do {
                if let claimed = try attempt(
                    as: .random(using: &random), makesRoom: number == 1, awaitBroker)
                {
                    return claimed
                }
            } catch let failure as Failure {
                throw failure
            } catch {
                reason = (error as? ObjectStoreError)?.reason ?? "\(error)"
            }
            pause(.random(in: 0..<500, using: &random))
        }
        throw Failure(
            "cannot take over the metadata in the object store: \(reason)",
            advice:
                "`strom tier test` tests the store. If it is full, raise its quota. Put a missing or damaged object back from an earlier version or a backup."
        )
    }

    /// The number of the last claim that was made with this directory; version 0.3.0 left the mark empty.
    private var ownClaim: Int32? {
        startup.host.contents(of: "\(directory.path)/\(Self.mark)").flatMap {
            Int32(String(decoding: $0.dropLast(), as: UTF8.self))
        }
    }

    /// Makes one attempt at the takeover; nil if another controller has claimed the archive meanwhile.
    private func attempt(as id: Uuid, makesRoom: Bool, _ awaitBroker: () -> Void) throws
        -> ClaimedArchive?
    {
        let last: String? = try archive.lastAddress()
        try checkAddress(last ?? address)
        if !directory.log.isNew || requiresData {
            // The start is refused only if a second listing of the store gives the same result.
            do { try check(archive.load()) } catch is Failure { try check(archive.load()) }
        }
        if last != nil, !startup.configuration.roles.isBroker { awaitBroker() }
        do {
            return try takeOver(as: id)
        } catch let error as ObjectStoreError where makesRoom {
            if let (image, time) = try? archive.loadWithTime() {
                try? FullBucket.makeRoom(for: image, storedAt: time, in: store)
            }
            throw error
        }
    }

    private func takeOver(as id: Uuid) throws -> ClaimedArchive? {
        guard let claim = try archive.claim(as: id, at: address) else { return nil }
        let found: MetadataImage? = try archive.load(after: claim)
        let image: MetadataImage =
            found ?? MetadataImage(clusterID: directory.log.properties.clusterID)
        guard try archive.add(snapshot: image, under: claim) else { return nil }
        let hadRival: Bool = image.epoch.rawValue > ownClaim ?? .max
        try CheckpointFile.replace(
            Self.mark, with: Array("\(claim.rawValue)\n".utf8), on: directory.disk)
        startup.logs.log("broker").info(
            found == nil
                ? "founded a cluster in the object store"
                : "read the metadata from the object store",
            [
                "folder": archive.path, "epoch": "\(claim.rawValue)",
                "topics": "\(image.topics.count)",
            ])
        return ClaimedArchive(archive, claim: claim, image: image, hadRival: hadRival)
    }

    private func checkAddress(_ last: String) throws(Failure) {
        guard ![address, startup.configuration.diskless.formerAddress].contains(last) else {
            return
        }
        throw Failure(
            "the cluster in \(archive.path) has its controller at \(last), not at \(address)",
            advice:
                "Another cluster needs another CLUSTER_ID. If the controller has moved, start it once with "
                + "\(DisklessConfiguration.formerAddressSetting)=\(last).")
    }

    /// Refuses a store that lacks what the disk or the settings say it has.
    private func check(_ stored: MetadataImage?) throws(Failure) {
        guard stored != nil || !requiresData else {
            throw Failure(
                "the object store has no metadata in \(archive.path), which strom.require.data or strom.data.marker expects",
                advice:
                    "Check strom.tier and CLUSTER_ID. For a new cluster, set strom.require.data=false, and delete the marker's file."
            )
        }
        guard !directory.log.isNew else { return }
        let checkpoint: OffsetCheckpoint? = try? .load(.highWatermark, from: directory.disk)
        let committed: Offset = checkpoint?.offsets[MetadataLog.partition] ?? .zero
        // A first start may have crashed before its new cluster reached the store; such metadata has no topics yet.
        let own: MetadataImage? = try? DirectoryChecks.image(
            on: directory.disk, directory.log.properties, directory.path)
        let isOther: Bool =
            own?.topics.count ?? 0 > 0 && (stored == nil || own?.birth != stored?.birth)
        guard isOther || committed > stored?.offset.advanced(by: 1) ?? .zero else { return }
        throw Failure(
            "\(directory.path) has metadata that the object store lacks in \(archive.path)",
            advice:
                "Check strom.tier. Only a new cluster can begin with \(DisklessConfiguration.metadataSetting)=true. "
                + "If the store is right, empty the directory.")
    }
}
