import EventLoop

/// What the connections on the thread of ``Peers`` share.
final class PeerContext {
    let loop: EventLoop
    let inbox: PeerInbox
    let settings: PeerLoop.Settings
    let names: PeerNames
    let tickets: PeerTickets

    init(_ loop: EventLoop, _ inbox: PeerInbox, _ settings: PeerLoop.Settings) {
        self.loop = loop
        self.inbox = inbox
        self.settings = settings
        names = PeerNames(inbox, resolver: settings.resolver)
        tickets = PeerTickets(inbox)
    }
}
