// The least that a step of a delivery can cost: PIBT (priority inheritance with backtracking) on numbered places, with
// nothing to check, send or store. As in the traffic example, a robot enters only a place that was free when the tick
// began, and loading and unloading take a step each. Two orders for each robot are open, and a robot takes the nearest.
//
// Input: the numbers of places, robots and ticks; for each place, its number of lanes and their ends; each robot's place.
// Output: the CPU microseconds for a step and the deliveries for a tick, both in the second half of the ticks.
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { MOST_LANES = 4, NONE = -1, FAR = UINT16_MAX };

typedef struct {
    int lanes, ends[MOST_LANES];
    int robot;   // who stands here
    int claimed; // the last tick in which a robot has chosen it
    int order;   // the newest order that waits here
} Place;

typedef struct {
    int at, next;
    int goal, destination; // the destination is NONE once the tote is aboard
    int since;             // the tick of its last delivery
    uint16_t *distances;   // to its goal
} Robot;

typedef struct {
    int destination, older;
} Order;

static Place *places;
static Robot *robots;
static Order *orders;
static int place_count, order_count, tick, *queue;

static int number(void) {
    int value;
    if (scanf("%d", &value) != 1) exit(2);
    return value;
}

static void add_order(void) {
    Place *origin = &places[rand() % place_count];
    orders[order_count] = (Order){rand() % place_count, origin->order};
    origin->order = order_count++;
}

// Searches breadth first. With `for_order`, it ends at the first place where an order waits, and gives that.
static int search(uint16_t *distances, int start, int for_order) {
    memset(distances, 0xff, place_count * sizeof *distances);
    distances[queue[0] = start] = 0;
    for (int head = 0, tail = 1; head < tail; head++) {
        const Place *place = &places[queue[head]];
        if (for_order && place->order != NONE) return queue[head];
        for (int lane = 0; lane < place->lanes; lane++) {
            int end = place->ends[lane];
            if (distances[end] == FAR) distances[queue[tail++] = end] = distances[queue[head]] + 1;
        }
    }
    return start;
}

static void head_for(Robot *robot, int goal) { search(robot->distances, robot->goal = goal, 0); }

static void take_order(Robot *robot) {
    int origin = search(robot->distances, robot->at, 1);
    Order order = orders[places[origin].order];
    places[origin].order = order.older;
    robot->destination = order.destination;
    head_for(robot, origin);
}

// Chooses the robot's next place. One that is in its way is asked to move, and it waits for that. False if it is stuck.
static int choose(Robot *robot, int is_pushed) {
    const Place *here = &places[robot->at];
    int options[MOST_LANES + 1] = {robot->at}, keys[MOST_LANES + 1], count = here->lanes + 1;
    memcpy(options + 1, here->ends, here->lanes * sizeof(int));
    for (int i = 0; i < count; i++)
        keys[i] = 64 * robot->distances[options[i]] + 32 * (places[options[i]].robot != NONE) + rand() % 32;
    robot->next = robot->at;
    for (int tried = 0; tried < count; tried++) {
        int best = 0;
        for (int i = 1; i < count; i++) best = keys[i] < keys[best] ? i : best;
        keys[best] = INT32_MAX;
        Place *place = &places[options[best]];
        if (place == here && !is_pushed) return 1;
        if (place == here || place->claimed == tick) continue;
        if (place->robot == NONE) {
            place->claimed = tick;
            robot->next = options[best];
            return 1;
        }
        Robot *other = &robots[place->robot];
        if (other->next == NONE ? choose(other, 1) : other->next != other->at) {
            places[robot->at].claimed = tick;
            return 1;
        }
    }
    return 0;
}

static int by_priority(const void *first, const void *second) {
    const Robot *a = *(Robot *const *)first, *b = *(Robot *const *)second;
    return a->since != b->since ? a->since - b->since : (int)(a - b);
}

int main(void) {
    place_count = number();
    int robot_count = number(), ticks = number();
    places = calloc(place_count, sizeof *places);
    queue = calloc(place_count, sizeof *queue);
    robots = calloc(robot_count, sizeof *robots);
    orders = calloc((size_t)robot_count * (ticks + 2), sizeof *orders);
    Robot **ranking = calloc(robot_count, sizeof *ranking);
    for (Place *place = places; place < places + place_count; place++) {
        *place = (Place){.lanes = number(), .robot = NONE, .order = NONE};
        if (place->lanes > MOST_LANES) return 2;
        for (int lane = 0; lane < place->lanes; lane++) place->ends[lane] = number();
    }
    for (int i = 0; i < 2 * robot_count; i++) add_order();
    for (int i = 0; i < robot_count; i++) {
        robots[i] = (Robot){.at = number(), .distances = calloc(place_count, sizeof(uint16_t))};
        places[robots[i].at].robot = i;
        take_order(ranking[i] = &robots[i]);
    }

    long steps = 0, deliveries = 0;
    clock_t began = 0;
    for (tick = 1; tick <= ticks; tick++) {
        if (tick == ticks / 2 + 1) began = clock(), steps = deliveries = 0;
        for (Robot *robot = robots; robot < robots + robot_count; robot++) {
            robot->next = robot->at == robot->goal ? robot->at : NONE;
            if (robot->next == NONE) continue;
            steps++;
            if (robot->destination != NONE) {
                head_for(robot, robot->destination);
                robot->destination = NONE;
            } else {
                deliveries++;
                robot->since = tick;
                add_order();
                take_order(robot);
            }
        }
        qsort(ranking, robot_count, sizeof *ranking, by_priority);
        for (int i = 0; i < robot_count; i++)
            if (ranking[i]->next == NONE) choose(ranking[i], 0);
        for (int i = 0; i < robot_count; i++) {
            Robot *robot = &robots[i];
            if (robot->next == robot->at) continue;
            if (places[robot->next].robot != NONE) return fputs("collision\n", stderr), 1;
            places[robot->at].robot = NONE;
            places[robot->at = robot->next].robot = i;
            steps++;
        }
    }
    printf("%f %f\n", 1e6 * (clock() - began) / CLOCKS_PER_SEC / steps, (double)deliveries / (ticks - ticks / 2));
}
