import KafkaClient
import Security
import Syscalls
import Testing

@testable import HttpApi

@Suite struct ClientPoolTests {
    @Test
    func `a client is lent again only to the same principal at the same address, and not for long`()
    {
        let pool = ClientPool()
        let start = Instant.now()
        func lend(_ name: String, _ address: IPAddress, afterMs: Int64 = 0) -> ClientPool.Lease {
            let caller = Caller(principal: Principal(name: name), address: address)
            return pool.lend(to: caller, now: start.advanced(byMilliseconds: afterMs)) {
                KafkaClient(
                    bootstrap: [], identity: ClientIdentity(id: "", software: "", version: ""))
            }
        }
        let first = lend("ann", .loopback4)
        pool.takeBack(first)
        let later = [
            lend("bob", .loopback4), lend("ann", .loopback6), lend("ann", .loopback4),
            lend("ann", .loopback4),
        ]
        #expect(later.map { $0.client === first.client } == [false, false, true, false])
        pool.takeBack(first)
        #expect(lend("ann", .loopback4, afterMs: 60_000).client !== first.client)
    }
}
