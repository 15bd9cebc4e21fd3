/// What a ControlSwitch request asks for, numbered as on the wire.
package enum SwitchAction: Int8, Sendable {
    /// The broker that is asked tells what it knows of the closure, and of the decision about the peer's.
    case describe
    /// It also lists the transactions that it coordinates, and the partitions that it leads and that are settled.
    case inspect
    /// The controller describes, with the forks of the named topics.
    case confirm
    /// No transaction may begin any more.
    case drain
    case close
    /// Closes an old primary after a failover.
    case replace
    /// Makes topics of a closed cluster the copies of the peer's.
    case follow
    /// Ends a closure, after which the cluster is the peer's standby.
    case standBy
    /// Ends a closure, after which the cluster takes writes again.
    case reopen
    /// The standby records that it opens for a closure of the peer.
    case decideToOpen
    /// It records that it never will.
    case decideToStay
    /// It records where copies ended when they were opened.
    case noteForks
}
