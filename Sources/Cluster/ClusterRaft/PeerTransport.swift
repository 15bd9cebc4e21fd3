package import ClusterPeers
import KafkaMessages
package import KafkaProtocol
package import Raft

/// Sends Raft's requests over the connections of ``Peers``.
package struct PeerTransport: QuorumTransport {
    package let peers: any PeerNetwork
    package let identity: QuorumIdentity
    package let locator: NodeLocator
    /// The addresses of `controller.quorum.bootstrap.servers`.
    package let bootstrapServers: [PeerAddress]
    /// How long a request may take; Raft does not wait longer either.
    package let timeoutMs: Int64
    /// What the requests say about this node.
    package var sender: @Sendable () -> QuorumSender? = { nil }
    /// Learns how a node has answered a request: with this error for all of it, or with none.
    package var answered: @Sendable (ConnectionKey.End, RaftRequest, ErrorCode) -> Void = {
        _, _, _ in
    }

    package init(
        peers: any PeerNetwork, identity: QuorumIdentity, locator: NodeLocator,
        bootstrapServers: [PeerAddress], timeoutMs: Int64,
        sender: @escaping @Sendable () -> QuorumSender? = { nil },
        answered: @escaping @Sendable (ConnectionKey.End, RaftRequest, ErrorCode) -> Void = {
            _, _, _ in
        }
    ) {
        self.peers = peers
        self.identity = identity
        self.locator = locator
        self.bootstrapServers = bootstrapServers
        self.timeoutMs = timeoutMs
        self.sender = sender
        self.answered = answered
    }

    package func send(
        _ request: OutgoingRequest, _ completion: @escaping @Sendable (QuorumAnswer) -> Void
    ) {
        switch request.request {
        case .vote(let vote):
            // Older versions cannot say that it is a pre-vote.
            ask(
                VoteRequest(vote, from: identity), request, minimumVersion: vote.isPreVote ? 2 : 0,
                completion)
        case .beginEpoch(let notice):
            ask(BeginQuorumEpochRequest(notice, from: identity), request, completion)
        case .endEpoch(let notice, let successors):
            ask(
                EndQuorumEpochRequest(notice, successors: successors, from: identity), request,
                completion)
        case .fetch(let fetch): ask(FetchRequest(fetch, from: identity), request, completion)
        case .fetchSnapshot(let snapshot, let position, let replica, let epoch):
            ask(
                FetchSnapshotRequest(
                    snapshot, from: position, by: replica, epoch: epoch, identity),
                request, completion)
        case .addVoter(let voter, let endpoints, let waitsForCommit):
            // In version 0 the leader always waits for the commit.
            ask(
                AddRaftVoterRequest(
                    voter, endpoints, waitsForCommit: waitsForCommit, timeoutMs: timeoutMs,
                    from: identity),
                request, minimumVersion: waitsForCommit ? 0 : 1, completion)
        case .removeVoter(let voter):
            ask(RemoveRaftVoterRequest(voter, from: identity), request, completion)
        case .updateVoter(let voter, let epoch):
            ask(UpdateRaftVoterRequest(voter, epoch: epoch, from: identity), request, completion)
        case .versions: askForVersions(request, completion)
        case .upgrade: preconditionFailure("only clients ask for an upgrade")
        }
    }

    private func ask<Request: QuorumRequest>(
        _ message: Request, _ request: OutgoingRequest, minimumVersion: Int16 = 0,
        _ completion: @escaping @Sendable (QuorumAnswer) -> Void
    ) {
        var message = message
        message.quorumSender = sender()
        let end = destination(of: request).0
        send(message, to: request, minimumVersion: minimumVersion, completion) { reply in
            answered(end, request.request, ErrorCode(rawValue: reply.response.errorCode))
            return Request.answer(reply, to: request.request, for: identity)
        }
    }

    private func askForVersions(
        _ request: OutgoingRequest, _ completion: @escaping @Sendable (QuorumAnswer) -> Void
    ) {
        send(ApiVersionsRequest.ofStrom, to: request, minimumVersion: 0, completion) {
            QuorumAnswer($0.response)
        }
    }

    private func send<Request: RequestMessage>(
        _ message: Request, to request: OutgoingRequest, minimumVersion: Int16,
        _ completion: @escaping @Sendable (QuorumAnswer) -> Void,
        reading read: @escaping @Sendable (PeerReply<Request.Response>) -> QuorumAnswer
    ) {
        let (end, recorded) = destination(of: request)
        let attempt = locator.begin(to: end, at: recorded)
        peers.send(
            message, over: ConnectionKey(to: end, for: .quorum), to: attempt.addresses,
            timeoutMs: timeoutMs, minimumVersion: minimumVersion
        ) { result in
            switch result {
            case .success(let reply):
                let answer = read(reply)
                _ = locator.finish(attempt, .init(answer, reply.response, to: identity.node))
                completion(answer)
            case .failure(let failure):
                if failure == .otherCluster {
                    answered(end, request.request, .inconsistentClusterId)
                    tell(message, at: attempt.addresses)
                }
                // A node has not ended if it has only left this address.
                let hasMoved = locator.finish(attempt, .failed(failure)) && failure == .refused
                completion(QuorumAnswer(hasMoved ? .disconnected : failure, of: request.request))
            }
        }
    }

    /// Sends a request to the node of another cluster all the same, so that it reports the matter too.
    ///
    /// It refuses the request. A connection to a node with a known id ends before any request.
    private func tell(_ message: some RequestMessage, at addresses: [PeerAddress]) {
        guard let address = addresses.first else { return }
        peers.send(
            message, over: ConnectionKey(to: .server(address), for: .incarnation), to: [address],
            timeoutMs: timeoutMs, minimumVersion: 0
        ) { _ in }
    }

    private func destination(of request: OutgoingRequest) -> (ConnectionKey.End, [PeerAddress]) {
        switch request.receiver {
        case .node(let id):
            let addresses = identity.onListener(request.endpoints).map {
                PeerAddress(host: $0.host, port: $0.port)
            }
            return (.node(id.rawValue), addresses)
        case .bootstrapServer(let index):
            let address = bootstrapServers[index]
            return (.server(address), [address])
        }
    }
}

extension QuorumAnswer {
    /// Converts a failure of the connection.
    ///
    /// If a node does not know a request, Raft goes on without its answer, as Kafka does: a pre-vote
    /// counts as granted, and new data of a voter as delivered.
    init(_ failure: PeerFailure, of request: RaftRequest) {
        switch (failure, request) {
        case (.refused, _): self = .disconnected(isRefused: true)
        case (.disconnected, _), (.timedOut, _), (.unresolved, _), (.otherNode, _),
            (.otherCluster, _):
            self = .disconnected(isRefused: false)
        case (.unsupported, .vote(let vote)) where vote.isPreVote:
            self = .reply(RaftReply(.vote(isGranted: true), leadership: nil), payload: [])
        case (.unsupported, .updateVoter):
            self = .reply(RaftReply(.done, leadership: nil), payload: [])
        case (.unsupported, _), (.malformed, _): self = .malformed
        }
    }

    /// Reads the supported levels of `kraft.version`; a node that does not name them supports 0.
    init(_ response: ApiVersionsResponse) {
        let feature = response.supportedFeatures.first { $0.name == "kraft.version" }
        let minimum = feature?.minVersion ?? 0
        let maximum = feature?.maxVersion ?? 0
        guard response.errorCode == 0, minimum <= maximum else {
            self = .malformed
            return
        }
        self = .reply(RaftReply(.versions(minimum...maximum), leadership: nil), payload: [])
    }
}

extension QuorumContact.Outcome {
    /// What a response says about the contact with its sender.
    fileprivate init(_ answer: QuorumAnswer, _ response: some ResponseMessage, to own: NodeID) {
        self = .answered
        guard case .reply(let reply, _) = answer, case .rejected(let error) = reply.content
        else { return }
        if reply.leadership?.leader == own, error != .otherReplica {
            self = .namesOwnID
        } else if ![.fencedEpoch, .unknownEpoch, .notLeader].contains(error) {
            // Raft does not keep codes such as CLUSTER_AUTHORIZATION_FAILED.
            let code =
                (response as? FetchResponse)?.errorCode ?? (response as? VoteResponse)?.errorCode
            self = .refused(code.flatMap { $0 == 0 ? nil : ErrorCode(rawValue: $0) } ?? error.code)
        }
    }
}
