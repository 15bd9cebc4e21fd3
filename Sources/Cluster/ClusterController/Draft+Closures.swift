package import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
package import Syscalls

/// The steps of a switch between two clusters (decision 38); `strom mirror switch` decides when they are due.
///
/// Each step names its closure, and changes nothing if it is repeated.
extension Draft {
    /// Begins a closure, or takes the present one to its next phase.
    ///
    /// A failover overtakes whatever was begun, so `replaced` follows any closure but a standby's.
    package mutating func advance(to new: ClusterClosure) throws(ClusterError) {
        let present: ClusterClosure? = image.closure
        guard present != new else { return }
        switch new.phase {
        case .draining where present == nil:
            let rescaled: String? = image.derivedTopics.sorted().first {
                image.topics[$0]?.scaling?.attempt != nil
            }
            if let rescaled {
                throw .policyViolation(
                    "The topic \(rescaled) is being rescaled. Wait for that, or cancel it.")
            }
        case .closed where present?.id == new.id && present?.phase == .draining: break
        case .standby where present?.id == new.id && present?.isClosed == true: break
        case .replaced where present?.phase != .standby:
            for name in image.derivedTopics.sorted() {
                if let topic = image.topics[name] { cancelRescaling(of: topic) }
            }
        default: throw Self.overtaken
        }
        add(ClusterClosure.record(new))
    }

    /// Ends a closure, unless it has ended; its peer must never open for it.
    package mutating func reopen(closure id: Uuid) throws(ClusterError) {
        guard let closure = image.closure, closure.id == id else { return }
        guard closure.phase != .standby else { throw Self.overtaken }
        add(ClusterClosure.record(nil))
    }

    /// Makes a topic of a closed cluster the copy of one that has all its records.
    ///
    /// A copy takes no markers from this cluster's coordinators. The command has seen that no transaction is open.
    package mutating func follow(
        _ original: Uuid, with name: String, closure id: Uuid, now: Timestamp
    )
        throws(ClusterError)
    {
        guard let closure = image.closure, closure.id == id, closure.isClosed else {
            throw Self.overtaken
        }
        guard let topic = image.topics[name], !topic.isInternal else {
            throw .unknownTopic(name: name)
        }
        for record in TopicFork.records(nil, of: name, in: image) { add(record) }
        set(
            [(TopicSettings.mirrorName, "true"), (TopicSettings.originalName, "\(original)")],
            of: .topic(name))
        noteExpiry(of: .topic(name), now: now)
    }

    /// Stores the answer to a closure of the peer, if the last one that this cluster has answered is still `previous`.
    package mutating func decide(
        _ decision: SwitchDecision, about peer: String, after previous: Uuid
    )
        throws(ClusterError)
    {
        let present: SwitchDecision = SwitchDecision(about: peer, in: image)
        guard present != decision else { return }
        guard present.id == previous, present.id != decision.id else { throw Self.overtaken }
        if decision.isOpening, let closure = image.closure, closure.phase != .standby {
            throw .policyViolation(closure.sentence)
        }
        add(decision.record(about: peer))
    }

    /// Stores where a copy ends before it is opened; a topic that is open keeps its fork.
    package mutating func note(_ fork: TopicFork, of name: String) {
        guard image.definition(of: name).isMirror else { return }
        for record in TopicFork.records(fork, of: name, in: image) { add(record) }
    }

    /// Throws if the cluster is closed to a change of its topics, which its peer would not learn of.
    ///
    /// After a failover, the command must delete the topics that differ, and a standby gets new copies.
    func checkClosure(against change: TopicChange) throws(ClusterError) {
        guard let closure = image.closure else { return }
        let isAllowed: Bool =
            switch (closure.phase, change) {
            case (_, .creation(let name, _)) where TopicName.isInternal(name): true
            case (.standby, .creation(_, let isCopy)):
                isCopy || !image.topics.all.contains(where: \.definition.isMirror)
            case (.standby, _), (.replaced, .deletion), (.replaced, .settings): true
            default: false
            }
        if !isAllowed { throw .policyViolation(closure.sentence) }
    }

    /// What a closure can forbid.
    enum TopicChange {
        case creation(of: String, isCopy: Bool)
        case partitions, settings, opening, deletion
    }

    private static let overtaken: ClusterError = .policyViolation(
        "Another command has changed the state of the switch.")
}
