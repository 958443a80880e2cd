// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <csignal>
#include <fstream>

#include <gmock/gmock.h>
#include <sys/stat.h>

#include "base/samples.hpp"
#include "daemon/agreement_cluster.hpp"

/// The dashboard in a real browser, which asks real agents.
namespace rollcall::test {
namespace {

/// One page, worked with as a user does (tests/dashboard/dashboard_page.py).
class Page {
 public:
  explicit Page(const std::filesystem::path& directory)
      : out_(directory / "page.out"),
        err_(directory / "page.err"),
        pipe_(directory / "page.commands") {
    EXPECT_EQ(::mkfifo(pipe_.c_str(), 0600), 0);
    browser_ = std::make_unique<Child>(ChildPlan{
        .command = {"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/dashboard/dashboard_page.py",
                    pipe_.string()},
        .out = out_,
        .err = err_});
    commands_.open(pipe_);
  }

  void opens(const std::string& address) { does("open\thttp://" + address + "/"); }
  void opens(const AgentProcess& agent) { opens(agent.http()); }
  void shows(const std::string& text) { does("wait_text\t" + text); }
  void shows_no_more(const std::string& text) { does("wait_gone\t" + text); }
  void clicks(const std::string& selector, const std::string& text) {
    does("click\t" + selector + "\t" + text);
  }
  void types(const std::string& text) {
    does("type\t" + text);
    does("press\tEnter");
  }
  void presses(const std::string& key) { does("press\t" + key); }
  /// In a window of this size, the page does not scroll sideways, and no texts overlap. The theme
  /// is "light" or "dark".
  void fits(int width, int height, const std::string& theme) {
    does("fits\t" + std::to_string(width) + "\t" + std::to_string(height) + "\t" + theme);
  }
  /// On a phone, at the narrowest of each wider layout, and on a laptop.
  void fits_every_screen() {
    for (const int width : {390, 641, 961, 1366}) fits(width, 768, "light");
  }
  /// Goes to a page of the menu, opens all its folds, and waits for their contents.
  void unfolds(const std::string& title) {
    clicks("nav a", title);
    does("wait_for\tdocument.querySelector('main h1').textContent.includes('" + title + "')");
    shows_no_more("Asking the agent");
    does(
        "wait_for\t[...document.querySelectorAll('details')].every((fold) => "
        "(fold.open = true) && fold.children.length > 1 && !fold.innerText.includes('Asking'))");
  }
  /// The part of the URL from the # on.
  void is_at(const std::string& hash) { does("wait_for\tlocation.hash === '" + hash + "'"); }
  /// No answer of the API has been larger.
  void has_fetched_at_most(int bytes) {
    does(
        "wait_for\tperformance.getEntriesByType('resource').every((one) => "
        "!one.name.includes('/v1/') || one.decodedBodySize <= " +
        std::to_string(bytes) + ")");
  }
  void is_loaded_again() { does("reload"); }
  void goes_on_to_show(const std::string& text) { does("stays\t" + text + "\t1"); }
  /// Of what a selector finds, there is this many.
  void has(const std::string& selector, const std::string& count) {
    does("wait_for\tdocument.querySelectorAll('" + selector + "').length " + count);
  }
  /// There are such boxes, and the name in each is neither cut nor outside of it.
  void shows_whole_names_in(const std::string& box) {
    has(box + " .name", "> 0");
    does("wait_for\t[...document.querySelectorAll('" + box + " .name')].every((name) => {" +
         "const inner = name.getBoundingClientRect(), outer = name.closest('" + box +
         "').getBoundingClientRect(), cell = name.parentElement.getBoundingClientRect();"
         "return name.scrollWidth <= name.clientWidth && inner.right <= cell.right + 1 && "
         "inner.height <= outer.height; })");
  }
  /// From now on, a dialog's close event comes only after the next click, as in a busy browser.
  void delays_close_events() {
    does(
        "wait_for\t!addEventListener('close', (event) => { if (!event.isTrusted) return;"
        "const dialog = event.target; event.stopPropagation();"
        "addEventListener('click', () => dialog.dispatchEvent(new Event('close')), {once: true});"
        "}, true)");
  }
  /// A browser has only six connections to a host, and keeps left pages for its back button.
  void closes_its_stream_when_left() {
    does(
        "wait_for\t(() => { const {close} = EventSource.prototype; let isClosed = false;"
        "EventSource.prototype.close = function () { isClosed = true; close.call(this); };"
        "dispatchEvent(new Event('pagehide')); EventSource.prototype.close = close;"
        "return isClosed; })()");
  }
  /// That dialog is open.
  void shows_dialog(const std::string& title) {
    does("wait_for\tdocument.querySelector('dialog[open] h2')?.textContent.includes('" + title +
         "')");
  }

 private:
  void does(const std::string& command) {
    ++asked_;
    commands_ << command << std::endl;
    const bool has_answered = eventually([&] {
      const std::string out = read_file(out_);
      return std::ranges::count(out, '\n') >= asked_ || !browser_->is_running();
    });
    std::string answer = read_file(out_);
    if (!answer.empty()) answer.pop_back();
    answer.erase(0, answer.rfind('\n') + 1);
    EXPECT_TRUE(has_answered && answer == "ok") << command << ": " << answer << read_file(err_);
  }

  std::filesystem::path out_;
  std::filesystem::path err_;
  std::filesystem::path pipe_;
  std::unique_ptr<Child> browser_;
  std::ofstream commands_;
  std::ptrdiff_t asked_ = 0;
};

class DashboardTest : public AgreementTest {
 protected:
  void SetUp() override {
    if (run({"/usr/bin/env", "which", "chromium"}).status != 0) {
      GTEST_SKIP() << "there is no Chromium; scripts/setup --ci installs it";
    }
  }
};

TEST_F(DashboardTest, ShowsMembersComeAndGoAndAnotherLead) {
  const Agents agents = start_voters(3);
  AgentProcess* const leader = log_leader(agents);
  ASSERT_NE(leader, nullptr);
  const auto watched = std::ranges::find_if(agents, [&](auto* agent) { return agent != leader; });
  Page page(directory());

  page.opens(**watched);
  page.shows("All 3 members are alive");
  AgentProcess& fourth = start({.name = host_name(4), .join = {(*watched)->bind()}});
  page.shows("All 4 members are alive");

  fourth.kill();
  page.shows("1 failed of 4 members");
  page.shows(host_name(4) + " failed");

  leader->kill();
  page.shows("2 failed of 4 members");
  const auto next = [&] { return (*watched)->get("/v1/leader").value("name", leader->name()); };
  EXPECT_TRUE(eventually([&] { return next() != leader->name(); }));
  page.shows(next() + " leads the cluster");
}

TEST_F(DashboardTest, SwitchesTheDetectorOnceThatIsConfirmed) {
  const auto agents = start_cluster(3);
  Page page(directory());
  page.opens(*agents[0]);

  page.clicks("button", "Switch…");
  page.clicks("label.option", "gossip");
  page.shows("from pingack to gossip on all 3 members");
  EXPECT_EQ(agents[0]->get("/v1/protocol")["detector"], "pingack") << "not before";
  page.clicks("dialog button.primary", "Switch all 3 members");

  page.shows("detector: pingack → gossip");
  EXPECT_TRUE(eventually([&] {
    return std::ranges::all_of(
        agents, [](auto* agent) { return agent->get("/v1/protocol")["detector"] == "gossip"; });
  }));
}

TEST_F(DashboardTest, FitsAnyScreenAndNeedsNoMouse) {
  const auto agents = start_cluster(3);
  Page page(directory());
  page.opens(*agents[0]);
  page.shows("All 3 members are alive");

  for (const auto& [width, height] : {std::pair(390, 844), {820, 1180}, {1920, 1080}}) {
    for (const char* const theme : {"light", "dark"}) {
      page.fits(width, height, theme);
      page.shows("All 3 members are alive");
    }
  }

  page.presses("/");
  page.types(host_name(3));
  page.has(".tile", "=== 1");
  page.presses("Escape");  // a search field empties itself
  page.has(".tile", "=== 3");
  page.clicks(".tile", host_name(1));
  page.has("dialog[open]", "=== 1");
  page.presses("Escape");
  page.has("dialog[open]", "=== 0");
  page.presses("ArrowRight");
  page.presses("Enter");
  page.shows_dialog(host_name(2));
}

TEST_F(DashboardTest, OpensADialogRightAfterAnotherWasClosed) {
  const auto agents = start_cluster(2);
  Page page(directory());
  page.opens(*agents[0]);
  page.shows("All 2 members are alive");
  page.delays_close_events();
  page.clicks(".tile", host_name(1));
  page.shows_dialog(host_name(1));

  page.presses("Escape");
  page.has("dialog[open]", "=== 0");
  page.clicks(".tile", host_name(2));

  page.shows_dialog(host_name(2));
}

TEST_F(DashboardTest, OutlivesItsAgent) {
  const auto agents = start_cluster(2);
  Page page(directory());
  page.opens(*agents[1]);
  page.shows("All 2 members are alive");

  for (const int signal : {SIGTERM, SIGKILL}) {
    agents[1]->signal(signal);
    agents[1]->wait();
    page.shows("Lost the agent, trying again");
    page.shows("What you see is from");
    page.fits_every_screen();

    agents[1]->start();
    page.shows_no_more("Lost the agent");
    page.shows("All 2 members are alive");
    page.shows("restarted; this page reads from it");
  }
  start({.name = host_name(3), .join = {agents[0]->bind()}});
  page.shows("All 3 members are alive");
  page.closes_its_stream_when_left();
}

TEST_F(DashboardTest, ShowsWhatMembersSayAsTextAlone) {
  const std::string markup = "<img src=x onerror=alert(1)>";
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--tag", "note=" + markup}});
  Page page(directory());
  page.opens(agent);
  ASSERT_EQ(rollcall({"event", "deploy", markup, "--http", agent.http()}).status, 0);

  page.shows("sent the event deploy");
  page.shows(markup);
  page.clicks(".tile", host_name(1));
  page.shows("note=" + markup);
}

TEST_F(DashboardTest, AsksForATokenOnceAndEndsWithIt) {
  const std::string created = rollcall({"token", "create", "read"}).out;
  const std::size_t end = created.find('\n');
  const auto file = directory() / "tokens";
  std::ofstream(file) << created.substr(end + 1);
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--token-file", file.string()}});
  Page page(directory());

  page.opens(agent);
  page.shows("The agent at " + agent.http() + " asks for a token");
  page.types("wrong");
  page.shows("does not know that token");
  page.fits_every_screen();
  page.types(created.substr(0, end));
  page.shows("The only member is alive");
  page.shows("takes a token with the role operate");
  page.is_loaded_again();
  page.shows("The only member is alive");

  agent.kill();
  agent.wait();
  page.shows("Lost the agent");
  agent.start();
  page.shows_no_more("Lost the agent");
  page.shows("The only member is alive");

  std::ofstream(file) << "# nobody\n";
  page.shows("Sign in to rollcall");
  page.shows_no_more("alive");
}

TEST_F(DashboardTest, ShowsWhoHasWhichShardsAndWhatIsStuck) {
  const AgentProcess& agent = *start_voters(1).front();
  const std::string orders = "orders%2F42:eu";
  ASSERT_TRUE(is_done(
      join(agent, orders, client_a, {{"shards", 8}, {"ttl", "1h"}, {"hand_over_time", "1h"}})));
  ASSERT_TRUE(is_done(join(agent, "scheduler", client_b, {{"ttl", "1h"}})));
  ASSERT_TRUE(is_done(ask(agent, "POST", member_path("scheduler", client_b) + "/drain")));
  Page page(directory());
  page.opens(agent);

  page.clicks("nav a", "Groups");
  page.clicks("summary", "8 shards");
  page.shows("orders/42:eu");
  page.shows("0–7");
  page.shows("planned drain");
  page.has(".problem .mark", "=== 0");

  ASSERT_TRUE(is_done(ask(agent, "POST", member_path(orders, client_a) + "/drain")));
  page.shows("draining");
}

TEST_F(DashboardTest, ShowsAllHoldersOfASemaphore) {
  const AgentProcess& agent = *start_voters(1).front();
  for (const std::string& id : {client_a, client_b, client_c}) {
    ASSERT_TRUE(is_done(join(agent, "user:7%2Fuploads", id, {{"limit", 2}, {"ttl", "1h"}})));
  }
  for (const std::string& id : {client_a, client_d}) ASSERT_TRUE(is_done(join(agent, "plain", id)));
  Page page(directory());
  page.opens(agent);

  page.clicks("nav a", "Groups");
  page.clicks("summary", "user:7/uploads");

  page.shows(client_c);
  page.has(".badge", "=== 2");
  page.shows("semaphore, 2 of 2 held");
  page.shows("on " + agent.name());
  page.has(".group-members time", "=== 3");
  page.shows_no_more("Checked by");
  page.shows("waits");

  page.clicks("summary", "user:7/uploads");
  page.clicks("summary", "2 members");
  page.shows_no_more(client_c);
  page.shows(client_d);
  page.shows_no_more("waits");
}

TEST_F(DashboardTest, PrintsNoTextOverAnotherOnAnyPage) {
  const AgentProcess& agent = *start_voters(3).front();
  for (const std::string& id : {client_a, client_b, client_c}) {
    ASSERT_TRUE(is_done(join(agent, "user:7%2Fuploads", id, {{"limit", 2}})));
    ASSERT_TRUE(is_done(join(agent, "billing%2Feu:1", id, {{"shards", 64}, {"ttl", "1h"}})));
  }
  Page page(directory());
  page.opens(agent);
  page.shows("All 3 members are alive");
  page.has(".lines li", "> 0");
  page.has("nav a", "=== 4");  // a new page belongs in this test

  page.fits_every_screen();
  for (const auto& [selector, text] : {std::pair(".tile", ""), {"button", "Switch…"}}) {
    page.clicks(selector, text);
    page.has("dialog[open]", "=== 1");
    page.fits_every_screen();
    page.presses("Escape");
    page.has("dialog[open]", "=== 0");
  }
  for (const char* const title : {"Groups", "Services"}) {
    SCOPED_TRACE(title);
    page.unfolds(title);
    page.has("tbody tr", "> 0");
    page.fits_every_screen();
  }
  page.unfolds("Settings");
  page.clicks(".choices button", "All");
  page.has("tbody tr", "> 50");
  page.fits_every_screen();
}

TEST_F(DashboardTest, FindsOneOfManyServicesAndSaysWhatItLeavesOut) {
  const AgentProcess& agent = *start_voters(1).front();
  const std::size_t services_before = agent.get("/v1/services")["services"].size();
  const auto offer = [&agent](const std::string& id, const Json& service) {
    EXPECT_EQ(ask(agent, "PUT", "/v1/self/services/" + id, service).status, 200) << id;
  };
  for (int i = 0; i < 60; ++i) {
    offer("api-" + std::to_string(i), {{"port", 8000 + i}});
    offer("web-" + std::to_string(i),
          {{"name", "web"}, {"port", 9000 + i}, {"tags", {std::string(250, 't')}}});
  }
  Page page(directory());
  page.opens(agent);
  page.clicks("nav a", "Services");
  page.shows("Showing 50 of " + std::to_string(services_before + 61) + " services");
  page.has("details", "=== 50");

  page.clicks("main input", "");
  page.types("web");
  page.has("details", "=== 1");
  page.clicks("summary", "web");
  page.shows("Showing 50 of 60 instances");
  page.fits_every_screen();
  page.clicks("button", "Show more");
  page.has("tbody tr", "=== 60");
}

/// With the agent that web/mock makes up.
class DashboardMockTest : public DashboardTest {
 protected:
  void SetUp() override {
    DashboardTest::SetUp();
    if (run({"/usr/bin/env", "which", "node"}).status != 0) GTEST_SKIP() << "there is no Node.js";
  }
  void start_mock(const std::vector<std::string>& flags) {
    std::vector<std::string> command = {
        "node",           ROLLCALL_SOURCE_DIR "/web/mock/server.mjs",
        "--port",         std::to_string(port_.number()),
        "--events-per-s", "0"};
    command.insert(command.end(), flags.begin(), flags.end());
    const auto log = directory() / "mock.log";
    mock_ = std::make_unique<Child>(ChildPlan{.command = command, .out = log, .err = log});
    EXPECT_TRUE(eventually([&] { return read_file(log).contains("members"); })) << read_file(log);
  }
  void stop_mock() {
    mock_.reset();
    std::filesystem::remove(directory() / "mock.log");
  }

  FreePort port_;
  std::unique_ptr<Child> mock_;
};

TEST_F(DashboardMockTest, ShowsAThousandMembersAndDrawsOnlyTheRowsInSight) {
  start_mock({"--members", "1000", "--failed", "3", "--suspects", "4"});
  Page page(directory());

  page.opens(port_.address());
  page.shows("3 failed, 4 suspected of 1,000 members");
  page.has(".tile", "=== 1000");
  page.fits_every_screen();
  page.clicks(".choices button", "List");
  page.shows("Address");
  page.has(".list-row", "< 40");
  page.fits_every_screen();
}

TEST_F(DashboardMockTest, ShowsLongNamesWholeInTilesAndInTheList) {
  start_mock({"--members", "60", "--name-form", std::string(sample::host_forms.at(6))});
  Page page(directory());
  page.opens(port_.address());
  page.clicks(".choices button", "List");
  page.fits_every_screen();

  for (const auto& [width, height] : {std::pair(1280, 800), {390, 844}}) {
    page.fits(width, height, "light");
    page.clicks(".choices button", "Tiles");
    page.shows_whole_names_in(".tile");
    page.clicks(".choices button", "List");
    page.shows_whole_names_in(".list-row");
  }
}

TEST_F(DashboardMockTest, FitsAThousandShardsOfWorkersWithLongIds) {
  start_mock({"--members", "5"});
  Page page(directory());
  page.opens(port_.address());

  page.clicks("nav a", "Groups");
  page.shows("shards have no owner");
  page.clicks("summary", "1,024 shards");

  page.shows("rollcall group remove billing/eu:1 billing-worker");
  page.has(".shard-bar", "=== 16");
  for (const auto& [width, height] : {std::pair(1280, 800), {390, 844}}) {
    page.fits(width, height, "light");
    page.shows_whole_names_in(".shards tr");
  }
}

TEST_F(DashboardMockTest, FindsOneOfManyLocksWithoutFetchingAll) {
  start_mock({"--members", "5", "--locks", "5000", "--waiters", "5000", "--unknown-leases", "2"});
  Page page(directory());
  page.opens(port_.address());

  page.clicks("nav a", "Groups");
  page.shows("Showing 50 of 5,008 groups");
  page.has(".group:nth-of-type(1) .problem.failed", "=== 1");
  page.clicks("summary", "scheduler");
  page.shows("Showing 50 of 5,001 members");
  page.clicks(".group-members button", "Show more");
  page.has("tbody tr", "=== 200");
  page.has_fetched_at_most(100'000);

  page.presses("/");
  page.types("orders/4321");
  page.has(".group", "=== 1");
  page.is_at("#groups?search=orders%2F4321");
  page.is_loaded_again();
  page.shows("checkout-4321-1");
  page.has(".group", "=== 1");

  page.clicks("nav a", "Members");
  page.clicks(".tile", "node2");
  page.clicks("dialog a", "Show what this agent holds");
  page.is_at("#groups?agent=node2");
  page.has("dialog[open]", "=== 0");
  page.shows("On node2: only waiting upload-5");
  page.shows("the agent of 2 leases is not known");
}

TEST_F(DashboardMockTest, ShowsUndoneWorkOnTheFrontPageButNoPlannedDrain) {
  start_mock({"--members", "5", "--waiters", "80000", "--long-names"});
  Page page(directory());
  page.opens(port_.address());

  page.shows("shards have no owner");
  page.shows("a worker is condemned");
  page.shows("lease lost on node3: not renewed");
  page.shows("limit nearly reached: 80,001 of 100,000 (80%)");
  page.shows_no_more("mail-");
  page.fits(390, 844, "light");

  page.clicks(".work a", "reports");
  page.shows("No owner for 64 shards");
  page.shows("1 drained by an operator");
  page.has(".limits li", "=== 4");
  page.fits_every_screen();
}

TEST_F(DashboardMockTest, NeverShowsAnErrorOrAStaleAgentAsNoGroups) {
  Page page(directory());
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"--refuse-groups", "The groups cannot be read: no majority"},
      {"--stale-ms=45000", "out of touch for 45 s"},
      {"--stale-ms=null", "has not caught up"}};

  for (const auto& [flag, warning] : cases) {
    start_mock({"--members", "5", "--groups", "none", flag});
    page.opens(port_.address());
    page.shows(warning);
    page.clicks("nav a", "Groups");
    page.has(".groups-page .doubt", "=== 1");
    page.shows(warning);
    page.shows_no_more("No program has joined");
    stop_mock();
  }
}

TEST_F(DashboardMockTest, BelievesAnEventThatOvertakesAListOfMembers) {
  start_mock({"--members", "5", "--failed", "0", "--suspects", "0", "--overtake"});
  Page page(directory());

  page.opens(port_.address());
  page.shows("1 failed of 5 members");
  page.goes_on_to_show("1 failed of 5 members");
}

}  // namespace
}  // namespace rollcall::test
