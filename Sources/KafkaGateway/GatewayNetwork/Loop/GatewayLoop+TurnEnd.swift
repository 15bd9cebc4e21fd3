internal import KafkaGateway

/// The end of a turn: what all requests of the turn share is done once.
extension GatewayLoop {
    /// The limit of connections whose replies are deferred, which bounds their delay and their memory.
    private static let maxOwing = 32

    /// Defers the connection's replies to the end of the turn, when all are sent together.
    ///
    /// Waking a sleeping client costs more than sending a reply. If several replies go to the same process in a row,
    /// only the first must wake it.
    func sendLater(_ connection: ClientConnection) {
        owing.append(connection)
        if owing.count == Self.maxOwing { sendOwed() }
    }

    private func sendOwed() {
        for connection in owing where !connection.isClosed {
            connection.proceed()
        }
        owing.removeAll(keepingCapacity: true)
    }

    /// Writes the appends before it sends the replies, so that the disks sync while the replies are sent.
    ///
    /// Sending can let held requests begin, so their appends are written afterwards.
    func endTurn() {
        writeAppends()
        sendOwed()
        writeAppends()
    }

    /// Writes the records that were appended since the last call.
    ///
    /// It is called before any reply is sent, and before a request begins that may read those records.
    func writeAppends() {
        guard context.hasAppends else { return }
        if !context.writeAppends() { closeUnwritten() }
        appendRound += 1
    }

    /// Closes the connections that have appended since the last write, after a disk has refused a part of it.
    ///
    /// It is not known whose records were refused. Clients react as to a broker's crash: they send again, and then get
    /// the error.
    private func closeUnwritten() {
        for connection in connections.values where connection.lastAppendRound == appendRound {
            connection.close(because: .disk)
        }
    }
}
