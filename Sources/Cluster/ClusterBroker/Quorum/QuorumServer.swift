package import ClusterMetadata
import ClusterRaft
import Configuration
package import KafkaMessages
import KafkaProtocol
package import LogEngine
import Raft
import Scheduling
import Syscalls

/// Answers the requests of Kafka's protocol that go to the metadata quorum.
///
/// Each is answered by a call of `done`, once, on any thread; it must not wait.
package final class QuorumServer: Sendable {
    private let core: BrokerCore
    private let admission: NodeAdmission
    private let growth: ClusterGrowth
    private let snapshotter: MetadataSnapshotter

    init(
        _ core: BrokerCore, admission: NodeAdmission, growth: ClusterGrowth,
        snapshotter: MetadataSnapshotter
    ) {
        self.core = core
        self.admission = admission
        self.growth = growth
        self.snapshotter = snapshotter
    }

    package typealias Done<Response> = @Sendable (Response) -> Void

    package func answer(_ request: VoteRequest, _ done: @escaping Done<VoteResponse>) {
        pass(request) { _, response in done(response) }
    }

    package func answer(
        _ request: BeginQuorumEpochRequest, _ done: @escaping Done<BeginQuorumEpochResponse>
    ) {
        pass(request) { _, response in done(response) }
    }

    package func answer(
        _ request: EndQuorumEpochRequest, _ done: @escaping Done<EndQuorumEpochResponse>
    ) {
        pass(request) { _, response in done(response) }
    }

    package func answer(
        _ request: AddRaftVoterRequest, _ done: @escaping Done<AddRaftVoterResponse>
    ) {
        guard growth.isStaying(ReplicaKey(request.voterId, directory: request.voterDirectoryId))
        else {
            var refusal = AddRaftVoterRequest.refusal(.policyViolation)
            refusal.errorMessage = "Node \(request.voterId) is being decommissioned."
            return done(refusal)
        }
        pass(request) { [weak self] _, response in
            if let self, response.errorCode == 0, core.quorum.view.voterCount >= QuorumGrowth.size {
                growth.setGrowth(nil)
            }
            done(response)
        }
    }

    package func answer(
        _ request: RemoveRaftVoterRequest, _ done: @escaping Done<RemoveRaftVoterResponse>
    ) {
        removeVoter(request, askedAt: core.clock(), done)
    }

    /// Removes a voter when a majority of the others has fetched again.
    ///
    /// A fetch before the request does not show that a voter still runs, and a removal cannot be taken back.
    private func removeVoter(
        _ request: RemoveRaftVoterRequest, askedAt start: Instant,
        _ done: @escaping Done<RemoveRaftVoterResponse>
    ) {
        let voter = ReplicaKey(request.voterId, directory: request.voterDirectoryId)
        let node = core.quorum.state.withLock { $0.node }
        guard node.lacksMajority(without: voter, since: Moment(start)) else {
            return remove(voter, request, done)
        }
        guard core.clock().milliseconds(since: start) < node.settings.checkQuorumMs / 2 else {
            let reply = RaftReply(.rejected(.wouldLoseQuorum), leadership: node.leadership)
            return done(RemoveRaftVoterRequest.response(reply, from: core.member.identity))
        }
        core.member.later { [weak self] in
            self?.core.quorum.decisions.add(mayWait: false) { [weak self] in
                self?.removeVoter(request, askedAt: start, done)
            }
        }
    }

    private func remove(
        _ voter: ReplicaKey, _ request: RemoveRaftVoterRequest,
        _ done: @escaping Done<RemoveRaftVoterResponse>
    ) {
        // A voter that runs would come back by itself. One that is lost may be replaced.
        let isRunning =
            voter == core.quorum.state.withLock { $0.node.local.key }
            || growth.runningFollowers.contains(voter)
        let isShrinking =
            isRunning && growth.isStaying(voter) && core.configuration.quorum.voters.isEmpty
            && core.quorum.view.voterCount <= QuorumGrowth.size
        if isShrinking { growth.setGrowth(false) }
        pass(request) { [weak self] _, response in
            if isShrinking, response.errorCode != 0 { self?.growth.setGrowth(nil) }
            done(response)
        }
    }

    package func answer(
        _ request: UpdateRaftVoterRequest, _ done: @escaping Done<UpdateRaftVoterResponse>
    ) {
        pass(request) { _, response in done(response) }
    }

    /// Notes where another node is, and tells it where the voters are; this is known at once.
    package func answer(_ request: LocateNodesRequest) -> LocateNodesResponse {
        core.member.locator.answer(request)
    }

    /// Answers a fetch of the metadata log; the records are in the slice.
    package func answer(
        _ request: FetchRequest, _ done: @escaping Done<(FetchResponse, FileSlice?)>
    ) {
        let replica: Int32 = max(request.replicaId, request.replicaState.replicaId)
        // A fetch of no replica asks how far the log is committed, which a successor would know better.
        guard replica >= 0 || !core.mayBeDeposed else {
            return done((FetchRequest.refusal(.notLeaderOrFollower), nil))
        }
        if replica >= 0 { core.silence.note(fetchBy: replica, at: core.clock()) }
        pass(request) { [weak self] reply, response in
            guard let self, let reply, case .records(let records) = reply.content,
                !records.range.isEmpty
            else { return done((response, nil)) }
            let start = Offset(records.range.lowerBound)
            let maxBytes = min(max(request.maxBytes, 0), FetchRequest.maxQuorumFetchBytes)
            let slice = try? core.quorum.log.all(from: start, maxBytes: Int(maxBytes))
            // What is not committed yet was written a moment ago.
            let isOld = records.highWatermark ?? .zero > records.range.lowerBound
            let isSound = slice.map { !isOld || MetadataLog.soundEnd(of: $0, from: start) != nil }
            guard core.quorum.leads(in: reply.leadership?.epoch) else {
                return done((FetchRequest.refusal(.notLeaderOrFollower), nil))
            }
            guard let slice, isSound == true else {
                let other = RaftReply(
                    substitute(forRecordsFrom: start), leadership: reply.leadership)
                return done((FetchRequest.response(other, from: core.member.identity), nil))
            }
            var filled = response
            filled.setRecords(
                .spliced(byteCount: slice.count), logStart: LogOffset(core.quorum.log.startOffset))
            done((filled, slice))
        }
    }

    /// Answers a node that fetches the metadata log at a listener for clients, such as the address of `--join`.
    ///
    /// It gets no records, and learns where the leader is.
    package func redirect(_ request: FetchRequest) -> FetchResponse {
        guard core.member.identity.mismatch(request.clusterId) == nil else {
            return FetchRequest.refusal(.inconsistentClusterId)
        }
        let leadership = core.quorum.state.withLock { $0.node.leadership }
        return FetchRequest.response(
            RaftReply(.rejected(.notLeader), leadership: leadership), from: core.member.identity)
    }

    /// What a follower gets for records that cannot be read: a snapshot that has them.
    ///
    /// If there is none, the image in memory becomes one, and the follower asks again.
    private func substitute(forRecordsFrom start: Offset) -> RaftReply.Content {
        let snapshot = core.quorum.state.withLock { $0.node.log.snapshot }
        if let snapshot, Offset(snapshot.offset) > start { return .snapshot(snapshot) }
        snapshotter.noteDamage(from: start)
        return .rejected(.invalid)
    }

    /// Answers a fetch of a snapshot; its bytes are in the slice.
    package func answer(
        _ request: FetchSnapshotRequest, _ done: @escaping Done<(FetchSnapshotResponse, FileSlice?)>
    ) {
        pass(request) { [quorum = core.quorum] reply, response in
            guard let reply, case .chunk(let chunk) = reply.content else {
                return done((response, nil))
            }
            let maxBytes = min(max(request.maxBytes, 0), FetchRequest.maxQuorumFetchBytes)
            guard let (slice, size) = quorum.log.snapshotBytes(chunk, maxBytes: Int(maxBytes))
            else { return done((FetchSnapshotRequest.refusal(.snapshotNotFound), nil)) }
            var filled = response
            filled.setBytes(.spliced(byteCount: slice.count), fileSize: size)
            done((filled, slice))
        }
    }

    /// Raises the level of `kraft.version`, which the quorum finalizes and not the controller.
    package func upgradeQuorum(
        to level: Int16, validateOnly: Bool, _ done: @escaping Done<ClusterError?>
    ) {
        let present = core.quorum.view.kraftVersion
        guard SupportedFeature.kraftVersion.versions.contains(level), level >= present else {
            return done(
                .invalidUpdateVersion(
                    "Invalid update version \(level) for feature kraft.version. The level is "
                        + "\(present), and it can only be raised to 1."))
        }
        guard level == present || core.quorum.uploader == nil else {
            return done(
                .invalidUpdateVersion(
                    "With strom.metadata.in.tier=true the only voter cannot be changed or joined by others."
                ))
        }
        guard !validateOnly else { return done(nil) }
        core.quorum.receive(.upgrade(to: level)) { reply in
            guard case .rejected(let error) = reply.content else { return done(nil) }
            done(
                error == .notLeader
                    ? .notController
                    : .invalidUpdateVersion(error.sentence(on: "adding") ?? "The log is full."))
        }
    }

    /// Passes a request to the quorum.
    ///
    /// The reply is nil if the request was refused before.
    private func pass<Request: QuorumRequest>(
        _ request: Request, _ done: @escaping @Sendable (RaftReply?, Request.Response) -> Void
    ) {
        let identity = core.member.identity
        do throws(QuorumRefusal<Request.Response>) {
            let raftRequest = try request.raftRequest(for: identity)
            admission.check(request.quorumSender, of: raftRequest) {
                [quorum = core.quorum] refusal in
                if let refusal { return done(nil, Request.refusal(refusal)) }
                quorum.receive(raftRequest) { reply in
                    done(reply, Request.response(reply, from: identity))
                }
            }
        } catch {
            if error.response.errorCode == ErrorCode.inconsistentClusterId.rawValue {
                admission.noteOtherCluster(
                    request.withoutClusterID(for: identity), request.quorumSender)
            }
            done(nil, error.response)
        }
    }
}

extension MetadataLog {
    /// Returns bytes of a snapshot and the size of its file; nil if it does not exist.
    fileprivate func snapshotBytes(
        _ chunk: SnapshotChunk, maxBytes: Int
    ) -> (FileSlice, size: Int64)? {
        guard let file = try? disk.open(MetadataSnapshot.Name(chunk.snapshot).path, .read),
            let size = try? file.size(), chunk.position <= size
        else { return nil }
        let position = Int(chunk.position)
        let slice = FileSlice(
            file: file, offset: position, count: min(size - position, maxBytes))
        return (slice, Int64(size))
    }
}
