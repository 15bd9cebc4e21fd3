import Testing

@testable import Diskless

@Suite struct WalInboxTests {
    @Test(arguments: [(80, 10), (80_000, 256), (0, 1)])
    func `the backlog gets an eighth of the free space, within limits`(freeMiB: Int, maxMiB: Int) {
        let room = CacheRoom()
        let inbox = WalInbox(room)
        room.note((total: 1 << 40, available: freeMiB << 20))
        inbox.setBacklog(maxMiB << 20)
        #expect(!inbox.isFull)
        inbox.setBacklog(maxMiB << 20 + 1)
        #expect(inbox.isFull)
    }
}
